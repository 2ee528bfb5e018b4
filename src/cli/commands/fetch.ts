/** @module Implements `conn3x fetch`, which copies files from the hosts into one local folder per host. */

import { join } from "node:path";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { TargetHost } from "../../engine/index.ts";
import { fetchFiles } from "../../host/ssh/index.ts";
import type { AdHocOption } from "../ad-hoc/ad-hoc-options.ts";
import { type HostRunner, withHostRunner } from "../ad-hoc/host-runner.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { type FetchOption, getTransferLimits } from "../fetch/fetch-options.ts";
import { createOutputDirectory, HostFolder } from "../fetch/host-folder.ts";
import { nameHostFolders } from "../fetch/local-names.ts";
import { type FetchResult, fetchResultJson, fetchResultText } from "../render/fetch-result.ts";

type FetchContext = CommandContext<AdHocOption | FetchOption>;

/** Copies files from the selected hosts in parallel. The exit code is 1 if a host or a file fails. */
export async function runFetch(context: FetchContext): Promise<ExitCode> {
  const { terminal, options } = context;
  const out = options.value("out");
  if (!out) {
    terminal.report([missingOutError]);
    return 1;
  }
  const result = await withHostRunner(context, async (runner) => {
    const problem = createOutputDirectory(out);
    if (problem === undefined) return fetchFromHosts(context, runner, out);
    runner.report([problem]);
    return [];
  });
  const { value: results = [], diagnostics, failed } = result;
  if (options.flag("json")) terminal.json(`${fetchResultJson(results, diagnostics)}\n`);
  return failed || results.some(({ outcome }) => outcome === "failed") ? 1 : 0;
}

async function fetchFromHosts(
  { terminal, options, args: [pattern = ""] }: FetchContext,
  { hosts, forEach }: HostRunner,
  out: string,
): Promise<readonly FetchResult[]> {
  const limits = getTransferLimits(options);
  const folders = new Map(
    [...nameHostFolders(hosts)].map(([target, name]) => [target, new HostFolder(join(out, name))]),
  );
  const outcomes = new Map<TargetHost, FetchResult["outcome"]>();
  const getResult = (target: TargetHost): FetchResult => ({
    circuit: target.circuit,
    host: target.host,
    outcome: outcomes.get(target) ?? "cancelled",
    folder: folders.get(target)!,
  });
  await forEach(hosts, {
    async run(target, session) {
      const folder = folders.get(target)!;
      try {
        await fetchFiles(session, { host: target.host, pattern, ...limits }, folder);
        folder.checkNotEmpty(pattern);
      } finally {
        folder.discardPartialFile();
      }
    },
    finished(target, failure) {
      const isDone = failure === undefined && folders.get(target)!.failed.length === 0;
      outcomes.set(target, isDone ? "done" : failure?.skipped ? "skipped" : "failed");
      if (options.flag("json")) return;
      terminal.out(fetchResultText(getResult(target), terminal.colors));
      // The list of files is not needed again, and the lists of a whole fleet would take a lot of memory.
      folders.set(target, new HostFolder(folders.get(target)!.path));
    },
  });
  return hosts.map(getResult);
}

const missingOutError = errorDiagnostic(
  "missing-output-directory",
  "Missing required option -out",
  'Specify the local directory for the copies, as in "conn3x fetch /etc/os-release -out fetched".',
);
