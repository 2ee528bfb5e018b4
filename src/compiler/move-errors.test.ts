/**
 * What is wrong with `moved` blocks beside each other.
 */
import { type ErrorCase, testErrors } from "./testing/error-cases.ts";
import { inCircuit, validStep } from "./testing/marked-source.ts";

const move = (from: string, to: string, word = "moved") => `${word} {\n  from = ${from}\n  to   = ${to}\n}\n`;
const inWeb = (...moves: readonly string[]) => inCircuit([`  ${validStep("a")}`, ...moves].join("\n  "));

const cases: Readonly<Record<string, ErrorCase>> = {
  "the same twice": {
    text: move("conn3x_file.a", "conn3x_file.b") + move("conn3x_file.a", "conn3x_file.b", "«moved»"),
    summary: "Duplicate move of conn3x_file.a",
    detail: "already declared at main.circuit.hcl:1.",
    severity: "warning",
  },
  "to two places": {
    text: move("conn3x_file.a", "conn3x_file.b") + move("conn3x_file.a", "conn3x_file.c", "«moved»"),
    summary: "Ambiguous move of conn3x_file.a",
    detail: "main.circuit.hcl:1 moves it to conn3x_file.b, but this block moves it to conn3x_file.c.",
  },
  "two to one place": {
    text: move("module.a", 'module.c["x"]') + move("module.b", 'module.c["x"]', "«moved»"),
    summary: 'Ambiguous move to module.c["x"]',
    detail: "main.circuit.hcl:1 moves module.a to this address, and this block moves module.b to it.",
  },
  "to where it is": {
    text: move("conn3x_file.a[0]", "conn3x_file.a[0]", "«moved»"),
    summary: "Redundant moved block",
    detail: "are both conn3x_file.a[0].",
  },
  "a module to a resource": {
    text: move("module.a", "conn3x_file.a", "«moved»"),
    summary: "Cannot move a module to a resource",
    detail: "both refer to modules, or both refer to resources or resource instances.",
  },
  "to a resource of another type": {
    text: move("conn3x_directory.a", "conn3x_file.a", "«moved»"),
    summary: "Resource type mismatch",
    detail: "conn3x_directory.a cannot be moved to conn3x_file.a, because the resource types differ.",
  },
  "in a circle": {
    text: move("conn3x_file.a", "conn3x_file.b", "«moved»") + move("conn3x_file.b", "conn3x_file.a"),
    summary: "Cycle in moved blocks",
    detail: "These moves form a cycle: conn3x_file.a → conn3x_file.b → conn3x_file.a.",
  },
  "a step twice": {
    text: inWeb(move("step.x", "step.a"), move("step.x", "step.a", "«moved»")),
    summary: "Duplicate move of step.x",
    detail: "already declared at main.circuit.hcl:9.",
    severity: "warning",
  },
  "a host to two names": {
    text: inWeb(move("host.x", "host.a"), move("host.x", "host.b", "«moved»")),
    summary: "Ambiguous move of host.x",
    detail: "moves it to host.a, but this block moves it to host.b.",
  },
  "hosts in a circle": {
    text: inWeb(move("host.x", "host.y", "«moved»"), move("host.y", "host.x")),
    summary: "Cycle in moved blocks",
    detail: "These moves form a cycle: ",
  },
  "a name for the block": {
    text: inWeb(move("host.x", "host.y", 'moved «"z"»')),
    summary: 'Unexpected label on "moved" block',
    detail: "Blocks of this type have no labels. Use moved { … }.",
  },
};

testErrors("moves", cases);
