/** Tests invalid module calls in circuits. Each case produces one diagnostic with advice, at the marked location. */
import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testKinds as kinds } from "../testing/kinds.ts";
import { inCircuit, readMarks, validStep } from "../testing/marked-source.ts";

const values = 'variable "port" {\n default = 80\n}\noutput "url" {\n value = var.port\n}\n';
const role = (more = "", header = 'circuit "role"') => `${header} {\n${more}\n${validStep("a")}\n}\n`;
const call = (more = "", header = 'module "m"') => `${header} {\n source = "./m"\n${more}\n}\n`;
const calling = (more = "") => inCircuit(call(more));
const marked = call("", '«module "m"»');
const handler = 'handler "h" {\n command {\n run = "true"\n }\n}\n';
const notify = "notify = [handler.h]";

type Case = readonly [summary: string, advice: string, root: string, module?: string];

// biome-ignore format: the table is easier to read with one case per line
const cases: readonly Case[] = [
  ['Module "m" must be called in a circuit', "Move this block into a circuit", marked, role() + role("", 'circuit "b"')],
  ['Module "m" must be called in a circuit', "Move this block into a circuit", call("hosts = {}", '«module "m"»'), `${role()}variable "hosts" {\n}\n`],
  ['Missing hosts for module "m"', "hosts = {", marked],
  ['Module "m" has no output "revisions"', "url", inCircuit(call() + validStep("s", "when = module.m.«revisions»"))],
  ['Called circuit "role" must not set hosts', 'Remove the "hosts" argument here', calling("hosts = {}"), role("hosts = «{}»")],
  ['Module "m" has no circuit', "move the module block out", inCircuit(marked), values],
  ['Module "m" has multiple circuits', 'circuit = "role" or circuit = "b"', inCircuit(marked), role() + role("", 'circuit "b"')],
  ['Module "m" has no circuit "rolle"', '"role"', calling('circuit = «"rolle"»')],
  ['"circuit" must be a literal value', "a quoted string", calling("circuit = «var.x»")],
  ['Circuit "b" has no hosts', 'circuit = "b"', calling('circuit = "role"'), role() + role("", '«circuit "b"»')],
  ['"rollout" is not allowed in a circuit without hosts', "Move the setting to that circuit", calling(), role("«rollout» {\n}")],
  ['"order" is not allowed in a circuit without hosts', "outermost", calling(), role('«order» = "host"')],
  ['"on_failure" is not allowed in a circuit without hosts', "outermost", calling(), role('«on_failure» = "stop"')],
  ['"on_host_removed" is not allowed in a circuit without hosts', "outermost", calling(), role('«on_host_removed» = "forget"')],
  ['Invalid use of "on_remove"', '"keep", "delete"', calling(), role('on_remove = «"kep"»')],
  ['Invalid use of "on_remove"', "only to input variables", calling(), role("on_remove = «path.module»")],
  ['Invalid use of "on_remove"', "Add a step before it", calling(), role(`on_remove = «"keep"»\n${validStep("s", "for_each = {}")}`)],
  ["Login secrets are not allowed in a module", "circuit of the root module", calling(), role('ssh {\n password = «"x"»\n}')],
  ["conn3x_file.x is outside the module's circuit", "as a step", calling(), `${role()}«resource "conn3x_file" "x"» {\n path = "/x"\n}\n`],
  ['Reserved variable name "tags"', "Rename the variable", calling(), `${role()}«variable "tags"» {\n}\n`],
  ['Unsupported argument "count" for a module in a circuit', "for_each", calling("«count» = 2")],
  ['Unsupported argument "hosts" for a module in a circuit', '"when"', calling("«hosts» = {}")],
  ['Unsupported argument "ssh" for a module in a circuit', "the circuit inside the module", calling("«ssh» {\n}")],
  ['Module "m" has no variable "prot"', '"port"', calling("«prot» = 1")],
  ['Module "m" has no variable "conn3x_call"', "port", calling("«conn3x_call» = 1")],
  ['Missing required variable "x" for module "m"', "Add x =", inCircuit(marked), `${role()}variable "x" {\n}\n`],
  ['Missing source for module "m"', "source =", inCircuit('«module "m"» {\n}')],
  ["Per-host value cannot be used in the for_each of a module", '"when"', calling("for_each = «host.vars.sites»")],
  ["Per-host value cannot be used in the for_each of a module", "per host: port", calling("port = host.port"), values + role('module "n" {\n source = "example.org/a/b/c"\n for_each = «toset([var.port])»\n}')],
  ['Unsupported per-host argument "port" for a downloaded module', "local directory", inCircuit('module "m" {\n source = "example.org/a/b/c"\n port = «host.port»\n}')],
  ["Per-host value cannot be used here", "this data block", calling("port = host.port"), `${values}${role()}data "http" "x" {\n url = «var.port»\n}\n`],
  ['Reference to later step "s"', "Move the step", inCircuit(call("port = step.«s».id") + validStep("s"))],
  ['Local value "id" is not available yet', 'step "s"', inCircuit(`locals {\n id = step.s.id\n}\n${call("port = «local.id»")}${validStep("s")}`)],
  ['Duplicate local value "a"', "rename one of the two", `locals {\n a = 1\n}\n${inCircuit("locals {\n «a» = 2\n}")}`],
  ['"each" cannot be used in a local value', '"host"', inCircuit("locals {\n a = «each.key»\n}")],
  ['Local value "a" belongs to circuit "web"', "top-level locals block", `${inCircuit("locals {\n a = 1\n}")}output "o" {\n value = «local.a»\n}\n`],
  ['"each" cannot be used here', "for_each", calling("port = «each.key»")],
  ['"for_each" cannot be a list', "toset", calling('for_each = «["a"]»')],
  ['Invalid value for "when"', "a number", calling("when = «1»")],
  ['"run_once" must be a literal value', "true or false", calling("run_once = «1 == 1»")],
  ['Reference to later step "s"', "Move the step", inCircuit(call("when = step.«s».id == 1") + validStep("s"))],
  ['Reference to later module "m"', 'before step "s"', inCircuit(`${validStep("s", "when = module.«m».url")}\n${call()}`)],
  ['Module "m" refers to itself', "later steps", calling("port = module.«m».url")],
  ['Module "m" cannot be used to log in', "variable", inCircuit(`ssh {\n user = module.«m».url\n}\n${call()}`)],
  ['Module "m" has no output "uri"', '"url"', inCircuit(call() + validStep("s", "when = module.m.«uri»"))],
  ["Missing instance key for module.m", "module.m[KEY].url", inCircuit(call("for_each = {}") + validStep("s", "when = «module.m.url»"))],
  ['Module "m" is in circuit "web"', "module.web__m", `${calling()}output "o" {\n value = «module.m».url\n}\n`],
  ['Undeclared module "n"', "m", calling("depends_on = [«module.n»]")],
  ['Invalid dependency on "module.m"', "come after it in that circuit", calling("depends_on = [«module.m»]")],
  ["Dependency cycle between circuits", "itself", calling("depends_on = [«circuit.web»]")],
  ['Unknown handler "h"', 'Circuit "web"', calling("notify = [«handler.h»]")],
  ['Unknown handler "h"', "in the module block", inCircuit(call(notify) + handler), role(validStep("s", "notify = [«handler.h»]"))],
  ['Handler "h" is notified after it has run', "second handler", inCircuit(`${validStep("s", "depends_on = [handler.h]")}\n${call("notify = [«handler.h»]")}${handler}`)],
  ['Duplicate module "m"', "Rename one of the two", inCircuit(call() + call("", 'module «"m"»'))],
  ['Duplicate module "m"', "is ambiguous", `${inCircuit(marked)}module "m" {\n source = "./other"\n}\n`],
  ['Invalid module name "a__b"', '"a_b"', inCircuit(call(notify, 'module «"a__b"»') + handler)],
  ['Invalid module name "a__b"', "to = module.a_b", call("", '«module "a__b"»'), role("hosts = {}")],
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
