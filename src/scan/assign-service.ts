/** @module Determines the section of the circuit that a file belongs to, and the handlers that it notifies. */
import { posix } from "node:path";
import { escapeRegExp } from "../lang/regexp/escape-regexp.ts";
import { listNamedPaths, type Survey, type SurveyedFile } from "../survey/index.ts";
import type { Handler, Section } from "./capture.ts";
import { describePath } from "./names.ts";

/** The files whose place in the circuit does not depend on a service. No service needs a restart for them. */
const fixedPhases: readonly (readonly [RegExp, Section["phase"]])[] = [
  [/^\/etc\/(?:apt|yum\.repos\.d|dnf|zypp|apk|pki\/rpm-gpg)\/|^\/usr\/share\/keyrings\//, "repositories"],
  [/^\/etc\/sudoers/, "access"],
  [/^\/etc\/(?:sysctl|modprobe\.d\/|modules)/, "kernel"],
  // This file marks ufw as enabled, which must not happen before its rules exist.
  [/^\/etc\/ufw\/ufw\.conf$/, "firewallPolicy"],
  [/^\/etc\/cron/, "cron"],
  [/^\/etc\/(?:pam|logrotate|profile)\.d\//, "system"],
];

/** The commands that make a change to a file take effect. */
const activations: readonly (readonly [RegExp, name: string, run: string])[] = [
  [/^\/etc\/sysctl/, "load sysctl", "systemctl restart systemd-sysctl"],
  [/^\/etc\/locale\.gen$/, "generate locales", "locale-gen"],
  [/^\/usr\/local\/share\/ca-certificates\//, "update ca certificates", "update-ca-certificates"],
];

/** The services that read all of their configuration again on a reload. Any other service is restarted. */
const reloadable = /^(?:nginx|apache2|httpd|sshd?|haproxy|caddy|named)\.service$/;

/** The files that even those services apply only when they start. */
const readAtStart = /^\/etc\/(?:default|sysconfig|systemd|apache2\/mods-enabled)\//;

/** Restarting these services would end sessions. */
const neverRestarted = /^(?:dbus|(?:\w+-)?getty|user@|systemd-logind)/;

/** Returns the unit that a path defines or extends, and the name of the drop-in. */
export function parseUnitPath(path: string): { readonly unit: string; readonly dropIn?: string } | undefined {
  const [, unit, dropIn] =
    /^\/etc\/systemd\/system\/([\w@.:-]+\.(?:service|socket|timer|path|target|mount|slice))(?:\.d\/([\w.-]+)\.conf)?$/.exec(
      path,
    ) ?? [];
  return unit === undefined ? undefined : { unit, ...(dropIn !== undefined && { dropIn }) };
}

/** Returns the name of a unit without its instance and type. */
const getStem = (unit: string): string => unit.replace(/(?:@.*)?\.\w+$/, "");

/** Checks whether a text contains a path, or a path below it. */
const namesPath = (text: string, path: string): boolean =>
  text.includes(path) && new RegExp(`(?<![\\w.])${escapeRegExp(path)}(?![\\w.-])`).test(text);

/** Relates the files and units of one host to its services. */
export class ServiceIndex {
  readonly #survey: Survey;
  /** The unit files and drop-ins that no package ships. */
  readonly #unitFiles: readonly { readonly unit: string; readonly dropIn?: string; readonly text: string }[];

  /** The files that mention a path outside their comments, by that path. */
  readonly #referrers: ReadonlyMap<string, readonly { readonly file: SurveyedFile }[]>;

  constructor(survey: Survey) {
    this.#survey = survey;
    const references = survey.objects.flatMap((file) => {
      if (file.type !== "file") return [];
      return listNamedPaths(String(file.content ?? "")).map((path) => ({ path, file }));
    });
    this.#referrers = Map.groupBy(references, ({ path }) => path);
    this.#unitFiles = survey.objects.flatMap((object) => {
      if (object.type !== "file" || object.content === undefined) return [];
      const parsed = parseUnitPath(object.path);
      return parsed === undefined ? [] : [{ ...parsed, text: String(object.content) }];
    });
  }

  getUnitSection(unit: string): Section {
    const service = getStem(unit);
    const isCustom = this.#unitFiles.some((one) => getStem(one.unit) === service && !one.dropIn);
    return { phase: isCustom ? "custom" : "packaged", service };
  }

  assign(file: SurveyedFile): { readonly section: Section; readonly notify: readonly Handler[] } {
    const commands = activations
      .filter(
        ([pattern, , run]) =>
          pattern.test(file.path) && (!run.startsWith("systemctl") || this.#survey.runningUnits.size > 0),
      )
      .map(([, name, run]): Handler => ({ name, kind: "command", settings: { run } }));
    if (file.table !== undefined) commands.push(this.#getTableHandler(file));
    const phase = fixedPhases.find(([pattern]) => pattern.test(file.path))?.[1];
    if (phase !== undefined) return { section: { phase }, notify: commands };
    // A certificate, for example, belongs to the services whose configuration names it.
    const referrers = file.status === "new" ? (this.#referrers.get(file.path) ?? []) : [];
    const direct = this.#findUnits(file);
    const units = direct.length > 0 ? direct : referrers.flatMap((one) => this.#findUnits(one.file)).sort();
    const restarts = [...this.#survey.runningUnits.keys()]
      .filter((unit) => units.includes(unit) || units.includes(unit.replace(/@.*\./, "@.")))
      .filter((unit) => !neverRestarted.test(unit))
      .map((unit): Handler => {
        const action = reloadable.test(unit) && !readAtStart.test(file.path) ? "reload" : "restart";
        const name = unit.replace(/\.service$/, "");
        return { name: `${action} ${name}`, kind: "service", settings: { name, action } };
      });
    return { section: this.#getSection(file, units[0]), notify: [...commands, ...restarts] };
  }

  /** Returns the handler that compiles a lookup table of Postfix, in the format that the configuration names (postmap(1)). */
  #getTableHandler({ path, table }: SurveyedFile): Handler {
    const texts = (this.#referrers.get(path) ?? []).map(({ file }) => String(file.content));
    const format = texts.some((text) => namesPath(text, `btree:${path}`))
      ? "btree"
      : posix.extname(table!).slice(1).replace(/^db$/, "hash");
    const run = `${/aliases/.test(path) && !/virtual/.test(path) ? "postalias" : "postmap"} ${format}:${path}`;
    return { name: `compile ${describePath(path)}`, kind: "command", settings: { run } };
  }

  #getSection(file: SurveyedFile, unit: string | undefined): Section {
    // A file that several units use must exist before the first of them starts.
    if (unit !== undefined) return this.getUnitSection(unit);
    const owner = this.#survey.packages.get(file.package ?? "");
    return owner === undefined || owner.isBase
      ? { phase: "system" }
      : { phase: "packaged", service: owner.source };
  }

  /** Returns the units that use a file, in alphabetical order. */
  #findUnits({ path, package: owner }: SurveyedFile): readonly string[] {
    const own = parseUnitPath(path)?.unit;
    if (own !== undefined) return [own];
    const { packages, runningUnits } = this.#survey;
    const getSource = (name: string | undefined) => packages.get(name ?? "")?.source;
    const words = path.split("/").flatMap((part) => [part, posix.parse(part).name]);
    const isInPath = (unit: string) => words.includes(getStem(unit).replace(/^systemd-/, ""));
    const source = getSource(owner);
    const related = [...runningUnits]
      .filter(([, name]) => source !== undefined && getSource(name) === source)
      .map(([unit]) => unit);
    // The source package of systemd has many services, and most of its files concern none of them.
    const matching = related.length === 1 && source !== "systemd" ? related : related.filter(isInPath);
    // A unit such as postgresql.service only restarts its instances.
    const packaged = matching.filter(
      (unit) => !matching.some((one) => one.startsWith(unit.replace(/\.service$/, "@"))),
    );
    const naming = this.#unitFiles.filter(({ text }) => namesPath(text, path)).map(({ unit }) => unit);
    const found = [...new Set([...packaged, ...naming])].sort();
    if (found.length > 0) return found;
    const directory = /^\/etc\/(?:default\/)?([^/]+?)(?:\.conf$|\/|$)/.exec(path)?.[1];
    return [...new Set([...runningUnits.keys(), ...this.#unitFiles.map(({ unit }) => unit)])].filter(
      (unit) => unit.endsWith(".service") && getStem(unit) === directory,
    );
  }
}
