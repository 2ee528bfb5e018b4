/** Tests the diagnostics for invalid and conflicting `moved` blocks. */
import { type ErrorCase, testErrors } from "./testing/error-cases.ts";
import { inCircuit, validStep } from "./testing/marked-source.ts";

const move = (from: string, to: string, word = "moved") => `${word} {\n  from = ${from}\n  to   = ${to}\n}\n`;
const inWeb = (...moves: readonly string[]) => inCircuit([`  ${validStep("a")}`, ...moves].join("\n  "));

const cases: Readonly<Record<string, ErrorCase>> = {
  "warns about a duplicate move": {
    text: move("conn3x_file.a", "conn3x_file.b") + move("conn3x_file.a", "conn3x_file.b", "«moved»"),
    summary: "Duplicate move of conn3x_file.a",
    detail: "already declared at main.circuit.hcl:1.",
    severity: "warning",
  },
  "rejects two moves from the same source": {
    text: move("conn3x_file.a", "conn3x_file.b") + move("conn3x_file.a", "conn3x_file.c", "«moved»"),
    summary: "Ambiguous move of conn3x_file.a",
    detail: "main.circuit.hcl:1 moves the object to conn3x_file.b, but this block moves it to conn3x_file.c.",
  },
  "rejects two moves to the same destination": {
    text: move("module.a", 'module.c["x"]') + move("module.b", 'module.c["x"]', "«moved»"),
    summary: 'Ambiguous move to module.c["x"]',
    detail: "main.circuit.hcl:1 moves module.a to the same address that this block moves module.b to.",
  },
  "rejects a move whose source and destination are the same": {
    text: move("conn3x_file.a[0]", "conn3x_file.a[0]", "«moved»"),
    summary: "Redundant moved block",
    detail: "are both conn3x_file.a[0].",
  },
  "rejects a move from a module to a resource": {
    text: move("module.a", "conn3x_file.a", "«moved»"),
    summary: "Cannot move a module to a resource",
    detail: "both refer to modules, or both refer to resources or resource instances.",
  },
  "rejects a move to a different resource type": {
    text: move("conn3x_directory.a", "conn3x_file.a", "«moved»"),
    summary: "Resource type mismatch",
    detail: "conn3x_directory.a cannot be moved to conn3x_file.a, because the resource types differ.",
  },
  "rejects a cycle of moves": {
    text: move("conn3x_file.a", "conn3x_file.b", "«moved»") + move("conn3x_file.b", "conn3x_file.a"),
    summary: "Cycle in moved blocks",
    detail: "These moves form a cycle: conn3x_file.a → conn3x_file.b → conn3x_file.a.",
  },
  "warns about a duplicate move of a step": {
    text: inWeb(move("step.x", "step.a"), move("step.x", "step.a", "«moved»")),
    summary: "Duplicate move of step.x",
    detail: "already declared at main.circuit.hcl:9.",
    severity: "warning",
  },
  "rejects renaming a host to two different names": {
    text: inWeb(move("host.x", "host.a"), move("host.x", "host.b", "«moved»")),
    summary: "Ambiguous move of host.x",
    detail: "moves the object to host.a, but this block moves it to host.b.",
  },
  "rejects a cycle of host moves": {
    text: inWeb(move("host.x", "host.y", "«moved»"), move("host.y", "host.x")),
    summary: "Cycle in moved blocks",
    detail: "These moves form a cycle: ",
  },
  "rejects a full name whose step does not exist": {
    text: inWeb(move("old / a", "«web / b»")),
    summary: 'Unknown step "b"',
    detail: 'Circuit "web" has no step, handler or module with this name.',
  },
  "rejects a full name in a module that is no longer called": {
    text: inWeb(move("«web / m / a»", "web / a")),
    summary: 'Unknown module "m"',
    detail: "use the top-level moved block that the plan suggests",
  },
  "rejects a full name with the key of a step": {
    text: inWeb(move('«web / x["k"]»', "web / a")),
    summary: "Unsupported key in a step name",
    detail: 'web__x["HOST/k"]',
  },
  "rejects a label on a moved block": {
    text: inWeb(move("host.x", "host.y", 'moved «"z"»')),
    summary: 'Unexpected label on "moved" block',
    detail: "Blocks of this type have no labels. Use moved { … }.",
  },
};

testErrors("errors in moved blocks", cases);
