import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { findProgramLocation } from "../../diagnostics/program-location.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { App, Circuit, command, file, Output, Step, serviceAction, synthesize } from "./index.ts";
import { printWithLineMap } from "./line-map.ts";

const shared = { run: "shared-command" };
const app = new App();
const web = new Circuit(app, "web", {
  hosts: {
    web1: "first-address",
    web2: "second-address",
  },
  ssh: {},
});
web.handler("reload", serviceAction({ name: "handler-service", action: "reload" }));
web.step(
  "motd",
  file({
    path: "/motd-path",
    content: "motd-content",
  }),
  { tags: ["motd-tag"] },
);
new Step(web, "other", file({ path: "/other-path", content: "" }));
web.step("indirect", command(shared));
new Output(app, "out", { value: "output-value" });

const ownLines = readFileSync(import.meta.filename, "utf8").split("\n");

test.each([
  ["first-address"],
  ["second-address"],
  ["handler-service"],
  ["/motd-path"],
  ["motd-content"],
  ["motd-tag"],
  ["/other-path"],
  ["output-value"],
  ["shared-command", '"indirect"'],
])("maps %s to its line in the program", (value, source = value) => {
  const text = Object.values(synthesize(app))
    .map((content) => printWithLineMap(Object(content)))
    .find((printed) => printed.includes(value))!;
  const start = text.indexOf(value);
  expect(findProgramLocation({ file: new SourceFile("a.json", text), start, end: start })).toEqual({
    file: "src/sdk/constructs/line-map.test.ts",
    line: ownLines.findIndex((line) => line.includes(source)) + 1,
  });
});

test("starts a synthesis error with the line of the construct", () => {
  const other = new App();
  new Output(other, "date", { value: new Date() });
  const line = ownLines.findIndex((text) => text.includes("new Date()")) + 1;
  expect(() => synthesize(other)).toThrow(`line-map.test.ts:${line}: [date] An instance of Date`);
});
