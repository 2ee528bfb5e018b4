/**
 * @module The `conn3x_limits` step, which manages the resource limits that pam_limits(8) applies to login sessions.
 *
 * It avoids these problems of Ansible's `pam_limits` and of hand-written files:
 * - A limit remains after it has been removed from the configuration.
 * - PAM never reads the file because its name does not end in `.conf`.
 * - PAM silently ignores invalid items and values.
 * - A soft limit exceeds the hard limit.
 * - `nofile` exceeds `fs.nr_open`, so the kernel rejects it at every login.
 *
 * See ansible/ansible-modules-extras#1083.
 */

import {
  type AccountDatabase,
  at,
  buildAccountsScript,
  buildSectionsScript,
  type Claim,
  type Config,
  claimWholeFile,
  type Diagnostic,
  defineSiblingsQuery,
  defineStep,
  errorDiagnostic,
  type FactQuery,
  type FileWithSiblings,
  getFileText,
  isPlanRead,
  knownEntries,
  nameImport,
  needAccount,
  type Plain,
  type Planned,
  parseAccounts,
  parseSections,
  planRenderedText,
  type Refusal,
  renderedFileHooks,
  type Settings,
  script,
  Unknown,
} from "../../framework/index.ts";
import { findLockouts } from "./lockout.ts";
import { limitsFiles, warnOfOverrides } from "./overrides.ts";
import { type LimitsSettings, limitsPath, limitsSettings, renderedFrom } from "./schema.ts";

interface LimitsFacts extends FileWithSiblings {
  /**
   * The value of the kernel parameter `fs.nr_open`, which caps the `nofile` limit. It is fetched when a change is
   * planned or applied, but not during a refresh.
   */
  readonly maxOpenFiles?: number;
  /** The host's users and groups. They are fetched when a change is planned or applied, but not during a refresh. */
  readonly database?: AccountDatabase;
}

const limitTypes = ["soft", "hard"] as const;

type PlannedLimitValues = Planned<LimitsSettings>["soft"];

/**
 * Returns the `soft` or `hard` limits as a map such as `{ nofile = 4096 }`. Returns an empty map if the setting is null
 * or unknown until apply.
 */
const getKnownLimits = (limits: PlannedLimitValues) =>
  limits === null || limits instanceof Unknown ? {} : limits;

const file = renderedFileHooks({
  render,
  target: ({ name }: { readonly name: string }) => ({ path: limitsPath(name), follow: true }),
});

const query: FactQuery<LimitsFacts, string, Planned<LimitsSettings>> = defineSiblingsQuery(
  ({ name }) => limitsPath(name),
  limitsFiles,
);

export const limitsKind = defineStep({
  name: "limits",
  description:
    "Manages resource limits for the login sessions of a user or group, using a file in `/etc/security/limits.d`. The limits take effect at the next login. They do not apply to services, whose limits are set in their units with directives such as `LimitNOFILE=`. The import ID is the name.",
  example: `step "open_files" {
  limits {
    name   = "50-www"
    domain = "@www-data"
    soft   = { nofile = 8192 }
    hard   = { nofile = 65536, core = 0 }
  }
}`,
  settings: limitsSettings,
  validate: ({ config }) => checkLimits(config),
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    paths: [limitsPath("{name}")],
    lock: file.lock,
    reach: "paths",
    claims: ({ settings }) => [
      ...claimLimits(settings),
      ...claimWholeFile(limitsPath(settings.name), "limits", { setting: "name" }),
      ...requireDomainAccount(settings),
    ],
  },
  read: {
    ...file.read,
    query,
    followUp: {
      buildProbe: ({ purpose }) =>
        purpose === "act" || isPlanRead(purpose)
          ? {
              type: "script",
              hidesResponse: true,
              script: buildSectionsScript(
                buildAccountsScript([], []),
                script`c3x_section nr_open; cat /proc/sys/fs/nr_open`,
              ),
            }
          : undefined,
      parse({ response, facts }) {
        const sections = parseSections(response.stdout);
        return {
          ...facts,
          maxOpenFiles: Number(sections.get("nr_open")),
          database: parseAccounts(sections),
        };
      },
    },
    values: (request) => ({
      ...(request.isImport && parseLimits(getFileText(request.facts))),
      ...file.read.values(request),
    }),
    warnings: ({ settings, facts }) => warnOfOverrides(settings, facts.siblings),
  },
  plan: {
    modify: ({ diff }) => planRenderedText(diff, { settings: limitsSettings, from: renderedFrom, render }),
    editedFiles: ({ settings, facts }) => ({ [limitsPath(settings.name)]: facts }),
    check: ({ planned, prior, facts, context }) => [
      // The refresh has already checked an existing step.
      ...(prior === undefined ? warnOfOverrides(planned, facts.siblings) : []),
      ...checkOpenFiles(planned, facts).map(({ code, summary, detail }) =>
        errorDiagnostic(code, summary, detail),
      ),
      ...(facts.database && context?.login ? findLockouts(planned, facts.database, context.login) : []),
    ],
  },
  apply: (request) => [...checkOpenFiles(request.desired, request.facts), ...file.apply(request)],
  delete: file.delete,
  import: nameImport,
  execution: { batch: file.batch },
});

function render(settings: Pick<Settings<LimitsSettings>, "domain" | "soft" | "hard">): string {
  const lines = limitTypes.flatMap((type) =>
    Object.entries(settings[type] ?? {})
      .map(([item, value]) => `${settings.domain} ${type} ${item} ${value}\n`)
      .sort(),
  );
  return `# Managed by Conn3x.\n${lines.join("")}`;
}

/**
 * Parses a limits.conf(5) file during an import. Only the limits for the first user or group in the file are returned.
 */
function parseLimits(text: string): Pick<Settings<LimitsSettings>, "domain" | "soft" | "hard"> {
  const rows = text
    .split("\n")
    .map((line) => line.replace(/#.*/, "").trim().split(/\s+/))
    .filter((row) => row.length === 4);
  const domain = rows[0]?.[0] ?? "*";
  const limits = (type: string) => {
    const matchingRows = rows.filter((row) => row[0] === domain && (row[1] === type || row[1] === "-"));
    return matchingRows.length === 0 ? null : Object.fromEntries(matchingRows.map((row) => row.slice(2)));
  };
  return { domain, soft: limits("soft"), hard: limits("hard") };
}

/** Returns a claim for each limit. If two files set one limit for the same domain, pam_limits uses only the later one. */
function claimLimits(settings: Planned<LimitsSettings>): readonly Claim[] {
  const { domain } = settings;
  if (typeof domain !== "string") return [];
  return limitTypes.flatMap((type) =>
    knownEntries(settings[type]).map(([item, value]) => ({
      key: [`domain:${domain}`, `${type} limit:${item}`],
      role: "sets",
      value: /^(?:infinity|unlimited)$/.test(value) ? "-1" : value,
      setting: type,
    })),
  );
}

function checkLimits({ soft, hard }: Config<LimitsSettings>): readonly Diagnostic[] {
  const where = { attribute: at("soft") };
  if (soft === null && hard === null)
    return [errorDiagnostic("missing-argument", "Missing limits", 'Set "soft", "hard" or both.', where)];
  const amount = (value: Plain | undefined) =>
    typeof value !== "string" ? NaN : /^\d+$/.test(value) ? Number(value) : Infinity;
  return Object.entries(getKnownLimits(soft))
    .filter(
      ([item, value]) =>
        item !== "nice" && item !== "priority" && amount(value) > amount(getKnownLimits(hard)[item]),
    )
    .map(([item]) => ({
      ...errorDiagnostic(
        "soft-limit-exceeds-hard-limit",
        "Soft limit exceeds hard limit",
        `The soft limit for ${item} is higher than its hard limit, so login sessions would be capped at the hard limit. Raise the hard limit or lower the soft limit.`,
        where,
      ),
      withoutValues:
        "A soft limit is higher than its hard limit, so login sessions would be capped at the hard limit. Raise the hard limit or lower the soft limit.",
    }));
}

function requireDomainAccount({ domain }: Planned<LimitsSettings>): readonly Claim[] {
  if (typeof domain !== "string" || /[*%:]/.test(domain)) return [];
  return [needAccount(domain.startsWith("@") ? "group" : "user", domain.replace(/^@/, ""), "domain")];
}

function checkOpenFiles(planned: Planned<LimitsSettings>, facts: LimitsFacts): readonly Refusal[] {
  const maxOpenFiles = facts.maxOpenFiles || Infinity;
  if (!limitTypes.some((type) => Number(getKnownLimits(planned[type]).nofile) > maxOpenFiles)) return [];
  const detail = `The nofile limit exceeds the host's fs.nr_open value of ${maxOpenFiles}. The kernel rejects such a limit, which can cause logins to fail. Lower the limit, or raise fs.nr_open in an earlier step.`;
  return [
    { do: "refuse", code: "open-files-limit-too-high", summary: "Open files limit is too high", detail },
  ];
}
