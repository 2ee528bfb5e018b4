/**
 * @module Defines and validates `bastion`, `proxy_jump` and `proxy_command`, the SSH settings that route a connection
 * through jump hosts or a proxy.
 *
 * If a block sets any of the three, it overrides all three from the enclosing blocks.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { sshBlock } from "./schema.ts";
import { unknownSettingError } from "./setting-names.ts";
import type { UnvalidatedSshAttribute, UnvalidatedSshSettingValue } from "./unvalidated-ssh-settings.ts";

/** The mutually exclusive settings that specify how to reach a host. */
export const jumpPathSettings = ["proxy_jump", "proxy_command", "bastion"] as const;

export type JumpHostSettingName = (typeof jumpPathSettings)[number];

export const isJumpPathSetting = (name: string): name is JumpHostSettingName =>
  (jumpPathSettings as readonly string[]).includes(name);

const { attributes } = sshBlock.blocks.bastion!;

/** The names of a jump host's settings in schema order, starting with `address`. */
export const jumpHostSettingNames: readonly string[] = Object.keys(attributes);

/** The names of a jump host's sensitive settings, such as `password`, which must be kept out of the state. */
export const jumpHostSecrets: readonly string[] = jumpHostSettingNames.filter(
  (name) => attributes[name]!.sensitive,
);

/**
 * Returns the key under which a jump host's secret is passed to the provider, such as `bastion/0/password`.
 *
 * @param index the zero-based position of the jump host
 */
export const jumpHostSecretName = (index: number, setting: string): string => `bastion/${index}/${setting}`;

/**
 * Validates the `bastion` SSH setting, which is a list of jump hosts.
 *
 * @param reportName receives the errors for unknown setting names, while `report` receives all other errors
 */
export function checkJumpHosts(
  input: UnvalidatedSshSettingValue,
  report: DiagnosticCallback,
  reportName: DiagnosticCallback = report,
): void {
  if (input.kind === "unknown" || input.kind === "null") return;
  // A literal in the configuration must be a list, but the result of an expression may also be a map of objects.
  const values = input.isFromSource ? undefined : input.entries?.map(({ value }) => value);
  const jumpHosts = input.items ?? (values?.some(({ kind }) => kind === "string") ? undefined : values);
  if (jumpHosts !== undefined) for (const jumpHost of jumpHosts) checkJumpHost(jumpHost, report, reportName);
  else {
    report(
      errorDiagnostic(
        "invalid-bastion",
        "Invalid bastion list",
        `The setting "bastion" is ${input.description}, but it must be a list with one object for each jump host, in connection order, such as bastion = [{ address = "192.0.2.9" }].`,
        { range: input.range },
      ),
    );
  }
}

function checkJumpHost(
  jumpHost: UnvalidatedSshSettingValue,
  report: DiagnosticCallback,
  reportName: DiagnosticCallback,
): void {
  if (jumpHost.kind === "unknown") return;
  const { entries } = jumpHost;
  if (entries === undefined) {
    const detail = `This bastion is ${jumpHost.description}, but it must be an object such as { address = "192.0.2.9" }.`;
    report(errorDiagnostic("invalid-bastion", "Invalid bastion", detail, { range: jumpHost.range }));
    return;
  }
  for (const { name, nameRange } of entries) {
    if (name !== undefined && !jumpHostSettingNames.includes(name))
      reportName(
        unknownSettingError(name, "a bastion", suggestOrListChoices(name, jumpHostSettingNames), nameRange),
      );
  }
  if (entries.every(({ name }) => name !== undefined && name !== "address"))
    report(missingBastionAddressError(jumpHost.range));
}

export const missingBastionAddressError = (range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "missing-bastion-address",
    "Missing bastion address",
    'This bastion has no address. Set a DNS name or an IP address, such as address = "192.0.2.9".',
    { range },
  );

/** Reports an error if more than one of `proxy_jump`, `proxy_command` and `bastion` is set. */
export function checkOneJumpPath(
  settings: readonly UnvalidatedSshAttribute[],
  report: (problem: Diagnostic, setting: JumpHostSettingName) => void,
): void {
  const set = new Map(settings.map(({ name, value }) => [name, value]));
  const [first, second] = jumpPathSettings.filter((name) => {
    const value = set.get(name);
    return value !== undefined && isSet(value);
  });
  if (second === undefined) return;
  report(
    errorDiagnostic(
      "conflicting-settings",
      `Conflicting settings "${second}" and "${first}"`,
      "Both settings specify how to reach the host. Set only one of them.",
      { range: set.get(second)!.range },
    ),
    second,
  );
}

/**
 * Checks whether a setting has a value. Before evaluation, any expression other than `null` counts as set. After
 * evaluation, null, unknown values and empty lists count as unset.
 */
const isSet = ({ kind, isFromSource, items }: UnvalidatedSshSettingValue): boolean =>
  isFromSource ? kind !== "null" : kind !== "null" && kind !== "unknown" && items?.length !== 0;

/**
 * Warns if `proxy_jump` or `bastion` lists the same jump host twice. This is not an error, because it may be
 * intentional.
 */
export function warnOfRepeatedJumpHosts(
  settings: readonly UnvalidatedSshAttribute[],
  report: DiagnosticCallback,
): void {
  const set = new Map(settings.map(({ name, value }) => [name, value]));
  for (const jumpHosts of [parseProxyJump(set.get("proxy_jump")), listBastions(set.get("bastion"))]) {
    const seen = new Set<string>();
    for (const { name, range } of jumpHosts) {
      if (seen.has(name)) report(duplicateJumpHostWarning(name, range));
      seen.add(name);
    }
  }
}

const duplicateJumpHostWarning = (name: string, range: SourceRange): Diagnostic =>
  warningDiagnostic(
    "jump-path-loop",
    `Duplicate jump host ${quoted(name)}`,
    "This jump host is listed twice, so the connection passes through it twice. Remove one of the entries unless this is intended.",
    { range },
  );

interface JumpHost {
  /** The address of the jump host, followed by its port if one is set. */
  readonly name: string;
  readonly range: SourceRange;
}

function parseProxyJump(jump: UnvalidatedSshSettingValue | undefined): readonly JumpHost[] {
  const words = jump?.text?.split(",") ?? [];
  return words.map((word) => ({ name: word.trim().replace(/^(ssh:\/\/)?(.+@)?/, ""), range: jump!.range }));
}

/** Returns the jump hosts in a `bastion` list whose address and port are known. */
const listBastions = (list: UnvalidatedSshSettingValue | undefined): readonly JumpHost[] =>
  (list?.items ?? []).flatMap(({ entries = [] }) => {
    const [address, port] = ["address", "port"].map(
      (name) => entries.find((entry) => entry.name === name)?.value,
    );
    const name = address?.text;
    if (name === undefined || address === undefined) return [];
    if (port === undefined) return [{ name, range: address.range }];
    return port.kind === "other" && port.text !== undefined
      ? [{ name: `${name}:${port.text}`, range: address.range }]
      : [];
  });
