/** @module Executes the runs of one test file in order, and keeps the states and outputs between them. */
import { unguardedCommand } from "../analyzers/rules/unguarded-command.ts";
import { findRuleWarnings } from "../analyzers/security-warnings.ts";
import { isHostLevelDiagnostic } from "../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import { formatNameList } from "../diagnostics/name-list.ts";
import type { Plan } from "../engine/index.ts";
import type { Scope } from "../lang/eval/scope.ts";
import { objectValue, type Value } from "../values/value.ts";
import { applyStepBlocks } from "./apply-step-blocks.ts";
import { checkAssertion, checkHandlerNames } from "./check-assertion.ts";
import type { Coverage } from "./coverage.ts";
import { compareFailures } from "./expected-failures.ts";
import type { GeneratedRoot } from "./generated-root.ts";
import type { TestHost } from "./hosts/test-hosts.ts";
import { compileModuleCall, loadTestedModule, type TestedModule } from "./module-call.ts";
import { describeHost, describeInstances, describeReads, getAction } from "./result-values.ts";
import type { RunResult } from "./results.ts";
import { throwIfFailed, toDiagnostics } from "./test-failure.ts";
import type { RunBlock, TestFile } from "./test-file.ts";
import { withNames, withVariables } from "./test-scope.ts";
import { type Execution, type InstanceResult, type TestConnections, TestState } from "./test-state.ts";

/** A module that the file has applied, with the call of its last apply. */
interface AppliedModule {
  readonly state: TestState;
  readonly root: GeneratedRoot;
}

/** The findings of a run so far. They are reported even if a later stage cannot be completed. */
interface Findings {
  plan?: Plan | undefined;
  secondPlan?: Plan | undefined;
  readonly diagnostics: Diagnostic[];
}

export class FileRunner {
  /** The applied modules by source, in the order of their first apply. */
  readonly #applied = new Map<string, AppliedModule>();
  readonly #modules = new Map<string, TestedModule>();
  /** The outputs of the earlier runs by run name. */
  readonly #outputs = new Map<string, Value>();
  private readonly test: TestFile;
  private readonly scope: Scope;
  private readonly connections: TestConnections;
  private readonly coverage: Coverage;

  constructor(test: TestFile, scope: Scope, connections: TestConnections, coverage: Coverage) {
    this.test = test;
    this.scope = scope;
    this.connections = connections;
    this.coverage = coverage;
  }

  get hasApplied(): boolean {
    return this.#applied.size > 0;
  }

  async run(run: RunBlock): Promise<Omit<RunResult, "name" | "seconds">> {
    const findings: Findings = { diagnostics: [] };
    try {
      await this.#execute(run, findings);
      return { ...findings, status: hasErrors(findings.diagnostics) ? "fail" : "pass" };
    } catch (error) {
      return {
        ...findings,
        status: "error",
        diagnostics: [...findings.diagnostics, ...toDiagnostics(error)],
      };
    }
  }

  /** Destroys the objects of all modules, the latest first. Returns the errors. */
  async destroy(signal: AbortSignal): Promise<readonly Diagnostic[]> {
    const errors: Diagnostic[] = [];
    for (const { state, root } of [...this.#applied.values()].reverse()) {
      const { diagnostics } = await state.execute("destroy", root, { ...this.connections, signal });
      errors.push(...diagnostics.filter(({ severity }) => severity === "error"));
    }
    return errors;
  }

  async #execute(run: RunBlock, findings: Findings): Promise<void> {
    const { connections, test } = this;
    const module = this.#modules.get(run.source) ?? (await loadTestedModule(run));
    this.#modules.set(run.source, module);
    const secrets = [...module.configuration.variables.values()].flatMap((one) =>
      one.sensitive || one.ephemeral ? one.name : [],
    );
    test.file.conceal(secrets);
    const outer = withNames(this.scope, {
      run: objectValue(this.#outputs),
      hosts: objectValue(new Map(connections.hosts.map((host) => [host.name, describeHost(host)]))),
    });
    const scope = withVariables(outer, [...test.variables, ...run.variables], module.configuration.variables);
    const hosts = connections.hosts.filter(({ name }) => run.hosts.includes(name));
    const state =
      (hosts[0]!.type === "mock" ? undefined : this.#applied.get(run.source)?.state) ?? new TestState();
    // The hosts of earlier runs stay in the circuit, because the plan would otherwise remove their objects.
    const circuitHosts = new Set([...run.hosts, ...state.listHosts()]);
    const limit = circuitHosts.size > run.hosts.length ? run.hosts : [];
    // The file's variables also serve other modules and the assertions.
    const shared = test.variables.filter(({ name }) => module.configuration.variables.has(name));
    const members = connections.hosts.filter(({ name }) => circuitHosts.has(name));
    const root = await compileModuleCall(run, module, members, [...shared, ...run.variables], scope);
    const onHost = (one: Scope) => (host: TestHost) => withNames(one, { host: describeHost(host) });
    await applyStepBlocks(run.setups, connections, onHost(scope));

    const execution = await state.execute(run.command, root, connections, limit);
    findings.plan = execution.plan;
    if (run.command === "apply" && execution.plan !== undefined)
      this.#applied.set(run.source, { state, root });
    const { unexpected, missing } = compareFailures(run.expectedFailures, module, execution.diagnostics);
    throwIfFailed([...unexpected, ...listUnreadHosts(execution)]);
    findings.diagnostics.push(...unexpected, ...missing);
    const instances = selectOwnInstances(execution, module);
    if (run.source === "./") this.coverage.record(module.configuration, instances);
    this.#outputs.set(run.name, objectValue(execution.outputs));

    if (run.command === "apply" && run.isIdempotent && run.expectedFailures.length === 0) {
      const second = await state.execute("plan", root, connections, limit);
      throwIfFailed([
        ...second.diagnostics.filter(({ severity }) => severity === "error"),
        ...listUnreadHosts(second),
      ]);
      const changes = selectOwnInstances(second, module).filter(
        (one) => !["none", "skip"].includes(getAction(one)),
      );
      // A command without a condition is absent from the next plan, whatever a second run of it would do.
      const source = { configuration: root.configuration, variables: [] };
      findings.diagnostics.push(
        ...root.relocate(await findRuleWarnings("reliability", [unguardedCommand], source, execution.plan!)),
      );
      if (changes.length > 0) {
        findings.secondPlan = second.plan;
        findings.diagnostics.push(notIdempotentError(run, changes));
      }
    }

    const handlers = instances.flatMap(({ role, member }) => (role === "handler" ? member : []));
    // A plan that failed as expected has no instances.
    if (execution.plan !== undefined)
      findings.diagnostics.push(...run.assertions.flatMap((one) => checkHandlerNames(one, handlers)));

    const withOutputs = onHost(withNames(scope, { output: objectValue(execution.outputs) }));
    // After a failed plan, an empty set of handlers would satisfy assertions that have checked nothing.
    const withResults = (host: TestHost) =>
      execution.plan === undefined
        ? withOutputs(host)
        : withNames(withOutputs(host), describeInstances(instances.filter((one) => one.host === host.name)));
    const reads = await applyStepBlocks(run.reads, connections, withResults);
    for (const host of hosts) {
      const read = describeReads(reads.filter((one) => one.host === host.name));
      const complete = withNames(withResults(host), { read });
      for (const assertion of run.assertions.filter((one) => one.hosts.includes(host.name)))
        findings.diagnostics.push(...checkAssertion(assertion, complete, host.name));
    }
  }
}

/** Returns the instances of the module, under the names that they have in it. */
const selectOwnInstances = ({ instances }: Execution, { name }: TestedModule): readonly InstanceResult[] =>
  instances
    .filter(({ member }) => member.startsWith(`${name}/`))
    .map((one) => ({ ...one, member: one.member.slice(name.length + 1) }));

/** A plan only warns about a host that it cannot read, but a test would then pass without having checked anything. */
const listUnreadHosts = ({ diagnostics }: Execution): readonly Diagnostic[] =>
  diagnostics
    .filter((one) => one.severity === "warning" && isHostLevelDiagnostic(one))
    .map((one) => ({ ...one, severity: "error" }));

function notIdempotentError({ range }: RunBlock, changes: readonly InstanceResult[]): Diagnostic {
  const names = formatNameList([...new Set(changes.map(({ role, member }) => `${role}.${member}`))]);
  return errorDiagnostic(
    "test-not-idempotent",
    "The next plan is not empty",
    `Another apply would act on the hosts again, because of ${names}. Check the creates or unless setting of each command, and whether a step undoes another one. If the changes are intended, set idempotent = false in the run.`,
    { range },
  );
}
