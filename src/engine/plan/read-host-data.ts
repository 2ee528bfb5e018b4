/**
 * @module Reads the data sources that hosts and logins come from, before anything selects or connects to a host. This is
 * possible for a data source that has no `ssh` block, and depends only on other such data sources.
 */
import { collectBodyExpressions, hostsLocalName } from "../../compiler/index.ts";
import type { Provider } from "../../core/index.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { isHostSelected } from "../evaluate/hosts/host-pattern.ts";
import { rejectInvalidHosts } from "../evaluate/hosts/validate-hosts-argument.ts";
import {
  type LoadedConfiguration,
  type LoadedResource,
  type LoadForEvaluationOptions,
  loadForEvaluation,
} from "../evaluate/load-configuration.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import { createScopeFactory } from "../evaluate/names/scope-factory.ts";
import {
  expandResource,
  getInstanceBindings,
  listInstanceKeys,
} from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { listProviderExpressions } from "../evaluate/resources/provider-config.ts";
import { type RunFilterOptions, splitPatterns } from "../select/selection-options.ts";
import { createInstanceReporter } from "./instance-diagnostics.ts";
import { readData } from "./read-data-source.ts";

/** Loads the configuration of a run and reads its host data. The result must not be used if errors were reported. */
export function loadWithHostData(
  options: Pick<LoadForEvaluationOptions, "configuration" | "variables" | "shard"> &
    RunFilterOptions & { readonly provider: Provider },
  planTime: Date,
  problems: DiagnosticCollector,
): Promise<LoadedConfiguration> {
  const { configuration, provider, variables, shard } = options;
  const functions = createFunctions(configuration.directory, { planTime });
  const unread = loadForEvaluation(
    {
      configuration,
      schema: provider.schema,
      variables,
      functions,
      planTime,
      shard,
      runCache: shard?.runCache,
    },
    problems,
  );
  return readHostData(unread, provider, problems, options);
}

/**
 * Returns a copy of the configuration in which those data sources are known before planning, and validates the hosts
 * again. The plan uses the same results. Does nothing if `problems` already contains an error.
 *
 * An invalid host is an error of that host, so it is not reported if `limit` or `failed` excludes the host.
 */
export async function readHostData(
  loaded: LoadedConfiguration,
  provider: Provider,
  problems: DiagnosticCollector,
  options: RunFilterOptions = {},
): Promise<LoadedConfiguration> {
  const sources = problems.failed ? [] : listHostSources(loaded);
  if (sources.length === 0) return loaded;
  const hostData = new ResourceValueStore();
  for (const source of sources) {
    const { resource, module, type } = source;
    // The cache must not outlive this read, because a named value reports its errors only once.
    const scopes = createScopeFactory({ ...loaded.evalContext, fixed: new Map() }, hostData, (problem) =>
      problems.report(problem),
    );
    const { expansion, diagnostics } = expandResource(resource, scopes.scope({}, undefined, module));
    problems.reportAll(diagnostics);
    if (expansion === undefined) return loaded;
    hostData.declare(resource.address, expansion, type.objectType);
    const reads = listInstanceKeys(expansion).map(async (key) => {
      const subject = getInstanceSubject(resource, resource.address, key, expansion);
      const self = getInstanceBindings(expansion, key);
      const read = await readData({ loaded: source, self, subject }, scopes, provider, loaded);
      if (read.object !== undefined) hostData.set(resource.address, key, read.object);
      createInstanceReporter(problems, subject, resource.body, resource.range)(read.diagnostics);
    });
    await Promise.all(reads);
    if (problems.failed) return loaded;
  }
  const withData = { ...loaded, evalContext: { ...loaded.evalContext, hostData } };
  return isolateInvalidHosts(withData, provider, problems, options);
}

/** Returns a copy of the configuration without its invalid hosts. Each is reported, unless `limit` or `failed` excludes it. */
export function isolateInvalidHosts(
  loaded: LoadedConfiguration,
  provider: Provider,
  problems: DiagnosticCollector,
  { limit = [], failed = [] }: RunFilterOptions,
): LoadedConfiguration {
  const patterns = splitPatterns(limit);
  const isNeeded = (host: string, groups: readonly string[]) =>
    !failed.includes(host) && isHostSelected(patterns, host, groups);
  const rejectedHosts = rejectInvalidHosts(loaded, provider.schema, problems, isNeeded);
  return { ...loaded, evalContext: { ...loaded.evalContext, rejectedHosts } };
}

/** Returns the data sources to read, in dependency order. */
function listHostSources(loaded: LoadedConfiguration): readonly LoadedResource[] {
  const { resources, references, circuits, evalContext } = loaded;
  const all = [...resources.values()];
  // In a sharded run, one shard reads each data source and the others import the result.
  const isHostless = ({ resource, type }: LoadedResource): boolean =>
    resource.mode === "data" && resource.shard === undefined && !("ssh" in type.schema.blocks);
  const readable = all.filter(
    (one) => isHostless(one) && one.allPredecessors.every((address) => isHostless(resources.get(address)!)),
  );
  if (readable.length === 0) return [];
  const uses = [
    listProviderExpressions(evalContext),
    ...[...circuits.values()].map(({ module }) => ({
      module,
      expressions: module.configuration.circuits.flatMap(
        ({ name }) => module.configuration.locals.get(hostsLocalName(name))?.expression ?? [],
      ),
    })),
    ...all.flatMap(({ module, resource: { body, forEach, mode } }) => {
      const items = body.items.filter((item) => (item.kind === "block" ? item.type : item.name) === "ssh");
      const keys = forEach === undefined || mode === "data" ? [] : [forEach];
      return { module, expressions: [...keys, ...collectBodyExpressions({ ...body, items })] };
    }),
  ];
  const used = new Set(uses.flatMap(({ module, expressions }) => references.valuesOf(module, expressions)));
  for (const { resource, allPredecessors } of readable)
    if (used.has(resource.address)) for (const address of allPredecessors) used.add(address);
  return readable.filter(({ resource }) => used.has(resource.address));
}
