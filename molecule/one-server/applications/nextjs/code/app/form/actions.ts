"use server";

export async function greet(_previous: string, form: FormData) {
  return `The server greets ${form.get("name")}`;
}
