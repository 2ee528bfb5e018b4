/** Wrong uses of modules in circuits: each has one diagnostic, at the marked location, that says what to do. */
import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testKinds as kinds } from "../testing/kinds.ts";
import { goodStep, inCircuit, readMarks } from "../testing/marked.ts";

const values = 'variable "port" {\n default = 80\n}\noutput "url" {\n value = var.port\n}\n';
const role = (more = "", header = 'circuit "role"') => `${header} {\n${more}\n${goodStep("a")}\n}\n`;
const call = (more = "", header = 'module "m"') => `${header} {\n source = "./m"\n${more}\n}\n`;
const calling = (more = "") => inCircuit(call(more));
const marked = call("", '«module "m"»');
const handler = 'handler "h" {\n command {\n run = "true"\n }\n}\n';
const notify = "notify = [handler.h]";

type Case = readonly [summary: string, advice: string, root: string, module?: string];

// biome-ignore format: one case in a line
const cases: readonly Case[] = [
  ['Module "m" must be called in a circuit', "Move this block among the steps", marked],
  ['Circuit "role" has hosts of its own', "Remove hosts here", calling("hosts = {}"), role("hosts = «{}»")],
  ['Module "m" has no circuit', "move the module block out", inCircuit(marked), values],
  ['Module "m" has several circuits', 'circuit = "role" or circuit = "b"', inCircuit(marked), role() + role("", 'circuit "b"')],
  ['Module "m" has no circuit "rolle"', '"role"', calling('circuit = «"rolle"»')],
  ['"circuit" must be written out', "text in quotes", calling("circuit = «var.x»")],
  ['Circuit "b" has no hosts', 'circuit = "b"', calling('circuit = "role"'), role() + role("", '«circuit "b"»')],
  ['"rollout" in a circuit without hosts', "Move it there", calling(), role("«rollout» {\n}")],
  ['"order" in a circuit without hosts', "outermost", calling(), role('«order» = "host"')],
  ['"on_failure" in a circuit without hosts', "outermost", calling(), role('«on_failure» = "stop"')],
  ['"on_host_gone" in a circuit without hosts', "outermost", calling(), role('«on_host_gone» = "forget"')],
  ["Login secrets are not allowed in a module", "circuit of the root module", calling(), role('ssh {\n password = «"x"»\n}')],
  ["conn3x_file.x is outside of the module's circuit", "as a step", calling(), `${role()}«resource "conn3x_file" "x"» {\n path = "/x"\n}\n`],
  ['"tags" cannot name a variable of this module', "another name", calling(), `${role()}«variable "tags"» {\n}\n`],
  ['A module in a circuit takes no "count"', "for_each", calling("«count» = 2")],
  ['A module in a circuit takes no "hosts"', "with when", calling("«hosts» = {}")],
  ['A module in a circuit takes no "ssh"', "module's own circuit", calling("«ssh» {\n}")],
  ['Module "m" has no variable "prot"', '"port"', calling("«prot» = 1")],
  ['Module "m" has no variable "conn3x_call"', "port", calling("«conn3x_call» = 1")],
  ['Module "m" needs "x"', "Add x =", inCircuit(marked), `${role()}variable "x" {\n}\n`],
  ['Module "m" has no source', "source =", inCircuit('«module "m"» {\n}')],
  ['"host" cannot be used in a variable of a module', "var.port[host.name]", calling("port = «host.vars».port")],
  ['"host" cannot be used in the for_each of a module', "with when", calling("for_each = «host.vars».sites")],
  ['"step.s" cannot be used in a variable of a module', "conn3x_file.web__s", inCircuit(`${goodStep("s")}\n${call("port = «step.s».id")}`)],
  ['"each" cannot be used here', "for_each", calling("port = «each.key»")],
  ['"for_each" is a list', "toset", calling('for_each = «["a"]»')],
  ['"when" is not true or false', "a number", calling("when = «1»")],
  ['"run_once" must be written out', "true or false", calling("run_once = «1 == 1»")],
  ['Step "s" comes later', "Move the step", inCircuit(call("when = step.«s».id == 1") + goodStep("s"))],
  ['Module "m" comes later', 'before step "s"', inCircuit(`${goodStep("s", "when = module.«m».url")}\n${call()}`)],
  ['Module "m" refers to itself', "after it", calling("port = module.«m».url")],
  ['Module "m" cannot be used to log in', "variable", inCircuit(`ssh {\n user = module.«m».url\n}\n${call()}`)],
  ['Module "m" has no output "uri"', '"url"', inCircuit(call() + goodStep("s", "when = module.m.«uri»"))],
  ["module.m needs an instance's key", "module.m[KEY].url", inCircuit(call("for_each = {}") + goodStep("s", "when = «module.m.url»"))],
  ['Module "m" is in circuit "web"', "module.web__m", `${calling()}output "o" {\n value = «module.m».url\n}\n`],
  ['There is no module "n"', "m", calling("depends_on = [«module.n»]")],
  ['"module.m" cannot be waited for here', "after it", calling("depends_on = [«module.m»]")],
  ["Circuits depend on each other in a circle", "itself", calling("depends_on = [«circuit.web»]")],
  ['Unknown handler "h"', 'Circuit "web"', calling("notify = [«handler.h»]")],
  ['Unknown handler "h"', "in the module block", inCircuit(call(notify) + handler), role(goodStep("s", "notify = [«handler.h»]"))],
  ['Handler "h" is notified after it has run', "second handler", inCircuit(`${goodStep("s", "depends_on = [handler.h]")}\n${call("notify = [«handler.h»]")}${handler}`)],
  ['Second module "m"', "a name of its own", inCircuit(call() + call("", 'module «"m"»'))],
  ['Second module "m"', "could mean both", `${inCircuit(marked)}module "m" {\n source = "./other"\n}\n`],
  ['"a__b" cannot name a module', '"a_b"', inCircuit(call(notify, 'module «"a__b"»') + handler)],
  ['"a__b" cannot name a module with circuits', "to = module.a_b", call("", '«module "a__b"»'), role("hosts = {}")],
  ['Unknown module "n"', "m", inCircuit(`${call()}moved {\n from = module.old\n to = «module.n»\n}`)],
];

test.for(cases)("%s: %s", ([summary, advice, root, module = values + role()]) => {
  const [main, inner] = [root, module].map(
    (text, i) => new SourceFile(`${i}.circuit.hcl`, readMarks(text).text),
  );
  const modules = new Map([["./m", compileFiles([inner!], { directory: "m", kinds, isModule: true })]]);
  const { diagnostics } = compileFiles([main!], { directory: ".", kinds, modules });
  expect(diagnostics.map((one) => one.summary)).toEqual([summary]);
  const { detail, range } = diagnostics[0]!;
  expect(detail).toContain(advice);
  expect(range).toMatchObject(readMarks(range?.file === main ? root : module).expected);
});
