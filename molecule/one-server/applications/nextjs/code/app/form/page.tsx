"use client";

import { useActionState } from "react";
import { greet } from "./actions";

export default function Form() {
  const [greeting, action] = useActionState(greet, "");
  return (
    <form action={action}>
      <input name="name" />
      <button type="submit">Send</button>
      <p>{greeting}</p>
    </form>
  );
}
