/** @module Implements `conn3x copies`, which lists the copies of replaced content on the hosts, or fetches one. */

import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { listSecretVariableStrings, type TargetHost } from "../../engine/index.ts";
import { listCopies, type StoredCopy } from "../../host/ssh/index.ts";
import type { AdHocOption } from "../ad-hoc/ad-hoc-options.ts";
import { type HostRunner, withHostRunner } from "../ad-hoc/host-runner.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { CopiesOption } from "../copies/copies-options.ts";
import { readCopyText, saveCopy } from "../copies/read-copy.ts";
import { getTransferLimits } from "../fetch/fetch-options.ts";
import { createOutputDirectory } from "../fetch/host-folder.ts";
import { nameHostFolders } from "../fetch/local-names.ts";
import {
  type CopyListing,
  copyListingJson,
  copyListingText,
  type ListedCopy,
} from "../render/copy-listing.ts";

type CopiesContext = CommandContext<AdHocOption | CopiesOption>;

/** The exit code is 1 if a host fails, or if the requested copy cannot be fetched. */
export async function runCopies(context: CopiesContext): Promise<ExitCode> {
  const { terminal, options } = context;
  const [id] = context.args;
  if (id === undefined && options.value("out") !== undefined) {
    terminal.report([missingIdError]);
    return 1;
  }
  const { value, diagnostics, failed } = await withHostRunner(context, async (runner) => {
    const listing = await listHostCopies(runner, options.value("become-user"));
    if (id === undefined || runner.signal.aborted) return listing;
    const found = listing.copies.find(({ copy }) => copy.id === id);
    if (found === undefined) runner.report([unknownCopyError(id, listing.skipped)]);
    return { ...listing, copies: found === undefined ? [] : [await fetchContent(context, runner, found)] };
  });
  if (options.flag("json")) terminal.json(`${copyListingJson(value, diagnostics)}\n`);
  else if (value !== undefined) terminal.out(copyListingText(value, id === undefined));
  return failed ? 1 : 0;
}

async function listHostCopies(runner: HostRunner, becomeUser: string | undefined): Promise<CopyListing> {
  const hosts = runner.hosts.map((target) =>
    becomeUser && "login" in target
      ? { ...target, login: { ...target.login, become: true, becomeUser } }
      : target,
  );
  const names = nameHostFolders(hosts);
  const stores = new Map<TargetHost, readonly StoredCopy[]>();
  const skipped: string[] = [];
  await runner.forEach(hosts, {
    async run(target, session) {
      stores.set(target, await listCopies(session));
    },
    finished({ host }, failure) {
      if (failure?.skipped) skipped.push(host);
    },
  });
  const copies = hosts.flatMap((target) =>
    (stores.get(target) ?? []).map((copy) => ({ target, folder: names.get(target)!, copy })),
  );
  return { copies, skipped, readHosts: stores.size };
}

/** Adds the content or the saved file to a listed copy. If that fails, it reports the error and adds nothing. */
async function fetchContent(
  { options }: CopiesContext,
  runner: HostRunner,
  listed: ListedCopy,
): Promise<ListedCopy> {
  const out = options.value("out");
  const problem = out === undefined ? undefined : createOutputDirectory(out);
  if (problem !== undefined) {
    runner.report([problem]);
    return listed;
  }
  const { configuration, variables } = runner.project;
  let fetched = listed;
  await runner.forEach([{ ...listed.target, isOptional: false }], {
    async run(_, session) {
      const request = { session, copy: listed.copy, limits: getTransferLimits(options) };
      const secrets = options.flag("show-private")
        ? undefined
        : listSecretVariableStrings(configuration, variables);
      const result =
        out === undefined
          ? await readCopyText(request, secrets)
          : await saveCopy(request, join(out, listed.folder));
      if ("problem" in result) runner.report([{ ...result.problem, host: listed.target.host }]);
      else fetched = { ...listed, fetched: result };
    },
    finished: () => undefined,
  });
  return fetched;
}

const missingIdError = errorDiagnostic(
  "missing-argument",
  "Missing copy ID",
  'The -out option saves one copy. Run "conn3x copies" to list the IDs, and then "conn3x copies ID -out DIR".',
);

function unknownCopyError(id: string, skipped: readonly string[]): Diagnostic {
  const unread = skipped.length === 0 ? "" : ` These hosts were unreachable: ${skipped.join(", ")}.`;
  return errorDiagnostic(
    "unknown-copy",
    "Copy not found",
    `No selected host has the copy ${id}. It may have expired.${unread} Each user has a separate store, so add -circuit or -become-user if its step runs as another user.`,
  );
}
