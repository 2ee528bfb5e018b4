import { expect, test } from "vitest";
import { fileKind } from "../file/file.ts";
import { templateStep } from "./template.ts";

const { attributes } = templateStep.schema;

test("compiles to the conn3x_file resource type", () => {
  expect(templateStep.type).toBe("conn3x_file");
});

test.each(["path", "mode", "owner", "group", "follow", "validate", "backup", "on_remove"])(
  "shares the setting %s with the file step",
  (name) => {
    expect(attributes[name]).toBeDefined();
    expect(attributes[name]).toBe(fileKind.schema.attributes[name]);
  },
);

test.each(["content", "content_base64", "secret_content", "secret_encoding"])("has no setting %s", (name) => {
  expect(attributes).not.toHaveProperty(name);
});

test("requires a source, which the engine reads instead of the provider", () => {
  expect(attributes.source).toMatchObject({ required: true });
  expect(attributes.source).not.toHaveProperty("localFile");
});
