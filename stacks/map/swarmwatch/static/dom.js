// Describes elements as data and brings the page in line with them. Elements that stay keep their
// focus and their animation. Strings only ever become text nodes, never markup.

export function h(tag, attributes, ...children) {
  const kept = children.flat(Infinity).filter(child => child || child === 0);
  return { tag, attributes: attributes ?? {}, children: kept };
}

function create(tag) {
  const svg = tag === "svg" || tag === "circle";
  return svg ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
}

function update(element, { attributes: { key, vars, ...attributes }, children }) {
  for (const name of element.getAttributeNames()) {
    if (name !== "style" && attributes[name] == null) element.removeAttribute(name);
  }
  for (const [name, value] of Object.entries(attributes)) {
    if (value != null && element.getAttribute(name) !== String(value)) element.setAttribute(name, value);
  }
  for (const [name, value] of Object.entries(vars ?? {})) element.style.setProperty(`--${name}`, value);
  render(element, children);
}

export function render(parent, children) {
  const wanted = new Map(children.map((child, index) =>
    [child.tag ? `${child.tag} ${child.attributes.key ?? `#${index}`}` : `#text ${index}`, child]));
  const there = new Map();
  for (const node of [...parent.childNodes]) {
    if (wanted.has(node.key)) there.set(node.key, node);
    else node.remove();
  }
  let next = parent.firstChild;
  for (const [key, child] of wanted) {
    const node = there.get(key) ?? (child.tag ? create(child.tag) : document.createTextNode(""));
    node.key = key;
    if (child.tag) update(node, child);
    else if (node.data !== String(child)) node.data = child;
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
  }
}
