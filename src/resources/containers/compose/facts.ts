/** @module Reads the files and containers of a Compose project, and has Compose resolve the current and the planned files. */

import {
  buildSectionsScript,
  defineTextQuery,
  type FirewallQueryKey,
  type FirewallRule,
  type FollowUpHooks,
  firewallFacts,
  isPlanRead,
  lines,
  type Planned,
  parseSections,
  ResponseError,
  raw,
  requirePrivate,
  type Script,
  type Sections,
  script,
  splitWords,
} from "../../framework/index.ts";
import {
  defineInspectQuery,
  type EngineInspectTarget,
  type InspectOutput,
  toEngineSubject,
} from "../container/engine.ts";
import type { InspectedContainer, InspectedImage } from "../container/facts.ts";
import {
  getProjectPaths,
  getProjectTexts,
  type ProjectFiles,
  type ProjectTexts,
  renderProject,
} from "./project-files.ts";
import composeLibrary from "./run-compose.sh";
import type { ComposeSettings } from "./schema.ts";

/** The relevant fields of a service in the output of `compose config`. */
export interface Service {
  readonly scale?: number;
  readonly deploy?: { readonly replicas?: number };
  readonly image?: string;
  readonly build?: object;
  readonly ports?: readonly {
    readonly host_ip?: string;
    /** A port or a range. Compose 2.2 and earlier print a number. */
    readonly published?: string | number;
    readonly protocol?: "tcp" | "udp";
  }[];
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
  readonly network_mode?: string;
  readonly ipc?: string;
  readonly pid?: string;
  readonly volumes_from?: readonly string[];
  readonly configs?: readonly { readonly source: string }[];
  readonly secrets?: readonly { readonly source: string }[];
}

type Definitions = Readonly<Record<string, { readonly environment?: string; readonly content?: string }>>;

/** A project as Compose resolves it. It contains secrets. */
export interface Model {
  /** The services of the active profiles. */
  readonly services: Readonly<Record<string, Service>>;
  readonly configs?: Definitions;
  readonly secrets?: Definitions;
  /** The configuration hash of each active service. */
  readonly hashes: ReadonlyMap<string, string>;
  /** The content of `.env`. */
  readonly variables: string;
}

export type ProjectContainer = InspectedContainer & {
  readonly State: { readonly ExitCode: number; readonly Health?: { readonly Status: string } | null };
};

export interface ComposeFacts {
  readonly engine: string;
  readonly files: ProjectFiles;
  /** The project's containers, except those of `compose run`. */
  readonly containers: readonly ProjectContainer[];
  readonly images: readonly InspectedImage[];
  /** The UID of the effective user. It is read together with the models. */
  readonly uid?: string | undefined;
  /** The model of the host's files, or Compose's error message. It is undefined if there is no Compose file. */
  readonly current?: Model | string | undefined;
  /** Like {@link current}, for the planned files. It is only set if they are known and differ from the host's. */
  readonly planned?: Model | string | undefined;
  /** The rules of the host's active firewall. They are only read for a project that has ports. */
  readonly firewallRules?: readonly FirewallRule[] | undefined;
}

export const getLabel = ({ Config }: ProjectContainer, name: string): string =>
  Config.Labels?.[`com.docker.compose.${name}`] ?? "";

/** `inspect` needs an argument, so each list ends with a name that does not exist. It also reports a stopped daemon. */
const inspectProjects = (projects: readonly EngineInspectTarget[]): Script => script`c3x_ids=$(
${lines(projects.map(({ name }) => script`"$c3x_engine" ps -aq --filter ${`label=com.docker.compose.project=${name}`} 2>/dev/null`))}
)
set -f
# shellcheck disable=SC2086 # Each ID is an argument.
c3x_inspect container $c3x_ids conn3x.none
# shellcheck disable=SC2046,SC2086 # Each ID and each image is an argument.
c3x_inspect image $("$c3x_engine" container inspect --format '{{.Config.Image}}' $c3x_ids 2>/dev/null) scratch`;

export const composeFacts = defineTextQuery<
  ComposeFacts,
  EngineInspectTarget & { readonly directory: string },
  InspectOutput,
  Planned<ComposeSettings>
>({
  subject: (settings) => ({ ...toEngineSubject(settings), directory: settings.directory }),
  files: ({ directory }) => Object.values(getProjectPaths(directory)).map((path) => [path, true]),
  extraQuery: defineInspectQuery(inspectProjects),
  combine: ([content, variables], { engine, byName, relatedObjects }, { name }) => ({
    state: "present",
    facts: {
      engine,
      files: { content: content!, variables: variables! },
      containers: ([...byName.values()] as ProjectContainer[]).filter(
        (one) => getLabel(one, "project") === name && getLabel(one, "oneoff") !== "True",
      ),
      images: relatedObjects.flat() as readonly InspectedImage[],
    },
  }),
});

/** Returns a script that defines `c3x_compose` for a project. */
export const prepareCompose = (name: string, directory: string, engine: string): Script =>
  lines([
    raw(composeLibrary),
    script`c3x_project=${name} c3x_directory=${directory}; c3x_find_compose ${engine}`,
  ]);

/** Matches `.env` as a whole YAML value, as in `env_file: .env`. */
const variablesFilePattern = /(?<=[\s"'[,])(?:\.\/)?\.env(?=["']?[ \t]*(?:[,\]}#]|$))/gm;

/**
 * Returns a script that resolves the planned files without writing them. Compose reads the variables several times, so
 * they cannot come from a pipe. They are in a file in memory that has already been unlinked.
 */
function printPlannedModel({ content, variables }: ProjectTexts, found: ProjectTexts): Script {
  if (variables === found.variables) return script`c3x_print_model planned ${content}`;
  return script`c3x_file=$(mktemp /dev/shm/conn3x-compose.XXXXXX) && exec 7>"$c3x_file" && rm "$c3x_file" && printf %s ${variables} >&7 || exit
c3x_section variables ${variables}
c3x_print_model planned ${content.replace(variablesFilePattern, "/dev/fd/7")} --env-file /dev/fd/7`;
}

export const modelQuery: FollowUpHooks<ComposeSettings, ComposeFacts> = {
  buildProbe({ settings, facts, purpose }) {
    if (purpose === "plan_removal" || purpose === "in_place") return undefined;
    const found = getProjectTexts(facts.files);
    const desired =
      purpose === "refresh" || purpose === "verify" ? found : (renderProject(settings, facts.files) ?? found);
    const isEdited = desired.content !== found.content || desired.variables !== found.variables;
    return {
      type: "script",
      hidesResponse: true,
      script: buildSectionsScript(
        prepareCompose(settings.name, settings.directory, facts.engine),
        raw('c3x_section uid "$(id -u)"'),
        // The core does not check paths in a refresh, and a failed read would also block the removal.
        script`if ${requirePrivate("object", Object.values(getProjectPaths(settings.directory)))} 2>/dev/null; then :`,
        ...(found.content === "" ? [] : [script`c3x_print_model current ${found.content}`]),
        ...(isEdited ? [printPlannedModel(desired, found)] : []),
        raw("else c3x_section 'current error' 'an untrusted user can modify compose.yaml or .env'; fi"),
        ...(desired.content.includes("ports") && (purpose === "refresh" || isPlanRead(purpose))
          ? [
              raw("c3x_section firewall; ("),
              firewallFacts.buildScript([anyFirewall], false),
              raw(") 2>/dev/null || :"),
            ]
          : []),
      ),
    };
  },
  parse({ response: { status, stdout, stderr }, facts }) {
    if (status !== 0) throw new ResponseError(`could not be read: ${getLastLine(stderr.toString("utf8"))}`);
    const sections = parseSections(stdout);
    const { variables } = getProjectTexts(facts.files);
    return {
      ...facts,
      uid: sections.get("uid"),
      current: parseModel(sections, "current", variables),
      planned: parseModel(sections, "planned", sections.get("variables") ?? variables),
      firewallRules: parseFirewallRules(sections.bytes("firewall")),
    };
  },
};

const anyFirewall: FirewallQueryKey = [null, ""];

function parseFirewallRules(stdout: Buffer | undefined): readonly FirewallRule[] | undefined {
  const [found] = stdout === undefined ? [] : firewallFacts.parse(stdout, [anyFirewall]);
  if (found?.state !== "present" || !found.facts.firewall.isActive) return undefined;
  return [...found.facts.firewall.stored, ...found.facts.firewall.implied];
}

const getLastLine = (text: string): string => text.trim().split("\n").at(-1)!;

function parseModel(sections: Sections, name: string, variables: string): Model | string | undefined {
  const json = sections.get(`${name} model`);
  if (json === undefined)
    return sections
      .get(`${name} error`)
      ?.replace(/^(?:time=.*level=warn|WARN).*\n/gm, "")
      .trim();
  try {
    const hashes = new Map(
      sections.lines(`${name} hashes`).map((line) => splitWords(line) as [string, string]),
    );
    return { services: {}, ...JSON.parse(json), hashes, variables };
  } catch (cause) {
    throw new ResponseError("could not be read: Compose did not return JSON", { cause });
  }
}
