/** @module Registers the fake provider's file type as a kind, because only the instances of a kind have claims. */
import type { Kind } from "../../resources/framework/kind.ts";
import { addKind, removeKind } from "../../resources/index.ts";
import { fakeSchemas } from "./fake-provider.ts";

/** Registers `test_file`, and returns a function that removes it again. Pass it to `beforeEach`. */
export function registerFakeKind(): () => void {
  const type = "test_file";
  const schema = fakeSchemas.get(type)!;
  const id = { from: ["path"], format: ({ settings }: { settings: { path: string } }) => settings.path };
  const kind = {
    role: "step",
    name: type,
    type,
    schema,
    settings: schema.attributes,
    occupies: { id },
    read: {},
  };
  addKind(kind as unknown as Kind);
  return () => removeKind(type);
}
