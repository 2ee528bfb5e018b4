/**
 * Compares the plan output for six scenarios at five terminal widths with snapshot files. To update a snapshot, delete
 * it and run `CONN3X_WRITE_SCREENS=1 npx vitest run --project unit screens`.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import pico from "picocolors";
import { describe, expect, test } from "vitest";
import { displayWidth } from "../../../diagnostics/terminal-text.ts";
import type { Plan, PlannedChange } from "../../../engine/plan.ts";
import { withMark } from "../../../values/marks.ts";
import { at } from "../../../values/path.ts";
import { listOf, stringType } from "../../../values/type.ts";
import {
  boolValue,
  listValue,
  nullValue,
  stringValue,
  tupleValue,
  unknownValue,
} from "../../../values/value.ts";
import { reportMarkdown } from "../markdown/report-markdown.ts";
import { renderPlan } from "../plan.ts";
import { lineText } from "../plan-line.ts";
import { planReport } from "../report.ts";
import { type ChangeOptions, change, object, plan } from "../testing/plan-builders.ts";
import { settingLines } from "./setting-lines.ts";

const screensDirectory = join(import.meta.dirname, "../../../../test/fixtures/screens");
const shouldWriteScreens = process.env.CONN3X_WRITE_SCREENS === "1";

const unknown = unknownValue(stringType);
const secret = (text: string) => withMark(stringValue(text), "sensitive");
const strings = (...texts: readonly string[]) => listValue(stringType, texts.map(stringValue));
const hostNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `web${i + 1}`);
const changesOnHosts = (
  hosts: readonly string[],
  buildOptions: (host: string) => ChangeOptions,
): readonly PlannedChange[] => hosts.map((host) => change({ ...buildOptions(host), host }));

const created = (
  member: string,
  kind: string,
  after: ChangeOptions["after"] & object,
  more = {},
): ChangeOptions => ({
  member,
  kind,
  after: { ...after, revision: unknown },
  decision: { action: "create", reasons: [{ kind: "create" }], ...more },
});

const configText = (workers: number, host = "") =>
  `# of ${host || "all"}\nuser www\nlisten 80\nworkers = ${workers}\nlog /var/log/web\n`;

const edited = (host: string, member = "config"): ChangeOptions => ({
  member,
  before: {
    id: "/etc/web.conf",
    path: "/etc/web.conf",
    content: configText(4, host),
    sha256: "a",
    revision: "1",
  },
  after: {
    id: "/etc/web.conf",
    path: "/etc/web.conf",
    content: configText(8, host),
    sha256: "b",
    revision: unknown,
  },
  decision: { action: "update", reasons: [{ kind: "config", paths: [at("content"), at("sha256")] }] },
});

const reload = (host: string, member = "config"): ChangeOptions => ({
  member: "reload",
  kind: "service_action",
  before: { id: "nginx", name: "nginx", action: "reload", triggers: tupleValue([stringValue("1")]) },
  after: { id: "nginx", name: "nginx", action: "reload", triggers: tupleValue([unknown]) },
  decision: {
    action: "replace",
    reasons: [{ kind: "triggers", dependencies: [`conn3x_file.web__${member}["${host}"]`] }],
    requiresReplace: [at("triggers")],
  },
});

const unchanged: ChangeOptions = {
  member: "config",
  before: { id: "/etc/web.conf", path: "/etc/web.conf", revision: "1" },
  after: { id: "/etc/web.conf", path: "/etc/web.conf", revision: "1" },
  decision: { action: "none" },
};

const scenarios: Readonly<Record<string, () => Plan>> = {
  "one-host-first-time": () =>
    plan(
      [
        created("tools", "package", { id: "curl", name: "curl", state: "present" }),
        created("config", "file", {
          id: "/etc/web.conf",
          path: "/etc/web.conf",
          mode: "0644",
          content: configText(4),
        }),
        created("reload", "service_action", { id: "nginx", name: "nginx", action: "reload" }),
      ].map(change),
    ),
  "three-hosts-first-time": () =>
    plan([
      ...Array.from({ length: 34 }, (_, i) =>
        changesOnHosts(hostNames(3), (host) =>
          created(`step${i + 1}`, "file", {
            id: `/etc/web/${i + 1}.conf`,
            path: `/etc/web/${i + 1}.conf`,
            mode: "0644",
            content: i % 5 === 0 ? `# ${host}\nname = ${host}\nnumber = ${i}\n` : `number = ${i}\n`,
          }),
        ),
      ).flat(),
      ...changesOnHosts(hostNames(3), () =>
        created("service", "service", { id: "nginx", name: "nginx", running: "true" }),
      ),
      ...changesOnHosts(hostNames(3), () => ({
        member: "migrate",
        kind: "command",
        after: { run: "bin/migrate --up --to the-newest-version-of-all --with-a-long-name", ran: unknown },
        decision: { action: "create", reasons: [{ kind: "create" }] },
      })),
    ]),
  "one-variable-edited": () =>
    plan(
      Array.from({ length: 15 }, (_, i) => [
        ...changesOnHosts(hostNames(3), (host) => edited(host, `config${i + 1}`)),
        ...(i < 14 ? [] : changesOnHosts(hostNames(3), (host) => reload(host, "config15"))),
      ]).flat(),
    ),
  "drift-on-one-of-sixty": () =>
    plan([
      ...changesOnHosts(hostNames(60), (host) =>
        host === "web7"
          ? {
              member: "config",
              before: {
                id: "/etc/web.conf",
                path: "/etc/web.conf",
                mode: "0666",
                content: `${configText(4)}hacked\n`,
              },
              after: { id: "/etc/web.conf", path: "/etc/web.conf", mode: "0644", content: configText(4) },
              decision: {
                action: "update",
                reasons: [{ kind: "drift", paths: [at("mode"), at("content")] }],
              },
            }
          : unchanged,
      ),
      ...changesOnHosts(["web7"], (host) => reload(host)),
    ]),
  everything: () =>
    plan([
      ...changesOnHosts(hostNames(12), (host) => (host === "web9" ? unchanged : edited(host))),
      ...changesOnHosts(["web1", "web2"], () =>
        created(
          "notes",
          "file",
          { id: "/etc/notes", path: "/etc/notes", mode: "0644", content: "new\n" },
          {
            found: "different",
            existing: object({ id: "/etc/notes", path: "/etc/notes", mode: "0600", content: "old\n" }),
          },
        ),
      ),
      ...changesOnHosts(["web3"], () =>
        created("here", "file", { id: "/etc/here", path: "/etc/here" }, { found: "as_wanted" }),
      ),
      ...changesOnHosts(hostNames(3), (host) => ({
        member: "token",
        before: { id: "/etc/token", path: "/etc/token", content: secret(`a\n${host}\nb\n`), revision: "1" },
        after: {
          id: "/etc/token",
          path: "/etc/token",
          content: secret(`a\n${host}\nc\nd\n`),
          revision: unknown,
        },
        decision: { action: "update", reasons: [{ kind: "config", paths: [at("content")] }] },
      })),
      ...changesOnHosts(["web1"], () => ({
        member: "mail",
        kind: "package",
        before: { id: "exim4", name: "exim4", revision: "1" },
        decision: {
          action: "delete",
          reasons: [{ kind: "removed" }],
          besides: ["removes bsd-mailx 8.1.2-0.2", "removes mailutils 1:3.15-4"],
        },
      })),
      ...changesOnHosts(["web1"], () => ({
        member: "old",
        before: { id: "/etc/old", path: "/etc/old", revision: "1" },
        decision: { action: "delete", reasons: [{ kind: "removed" }], keeps: "there_before" },
      })),
      ...changesOnHosts(["web2"], () => ({
        member: "data",
        kind: "directory",
        before: { id: "/srv/data", path: "/srv/data", revision: "1" },
        after: { id: "/srv/store", path: "/srv/store", revision: unknown },
        decision: {
          action: "replace",
          reasons: [{ kind: "identity", paths: [at("path")] }],
          requiresReplace: [at("path")],
        },
      })),
      change({
        host: "web1",
        key: "vim",
        member: "tools",
        kind: "package",
        after: { id: "vim", name: "vim" },
        decision: { action: "create", reasons: [{ kind: "create" }] },
      }),
      ...changesOnHosts(["web4"], () => ({
        member: "setup",
        kind: "command_action",
        before: { run: "a", triggers: listValue(stringType, [stringValue("1")]) },
        after: { run: "set -e\nbin/one\nbin/two\n", triggers: listValue(stringType, [unknown]) },
        decision: {
          action: "replace",
          reasons: [{ kind: "triggers", dependencies: ['conn3x_file.web__config["web4"]'] }],
        },
      })),
      ...changesOnHosts(
        hostNames(12).filter((host) => host !== "web9"),
        (host) => reload(host),
      ),
    ]),
  "small-words": () =>
    plan([
      // The guards of a command are only evaluated during the apply.
      ...changesOnHosts(hostNames(2), () =>
        created("setup", "command", {
          run: "bin/setup",
          creates: "/srv/done",
          unless: "test -e /srv/off\ntrue",
          only_if: "test -x bin/setup",
        }),
      ),
      ...changesOnHosts(["web1"], () => ({
        member: "tree",
        kind: "directory",
        before: {
          id: "/srv/tree",
          path: "/srv/tree",
          recurse: boolValue(false),
          differing: strings("a", "b c"),
          managed: strings("/srv/tree/x"),
          revision: "1",
        },
        after: {
          id: "/srv/tree",
          path: "/srv/tree",
          recurse: boolValue(true),
          differing: nullValue(listOf(stringType)),
          managed: strings("/srv/tree/x", "/srv/tree/y"),
          revision: unknown,
        },
        decision: {
          action: "update",
          reasons: [
            { kind: "config", paths: [at("managed", 1)] },
            { kind: "drift", paths: [at("recurse")] },
          ],
          drift: [{ path: at("recurse"), before: boolValue(true), after: boolValue(false) }],
        },
      })),
      ...changesOnHosts(["web1"], () => ({
        member: "secret",
        before: { id: "/srv/secret", path: "/srv/secret", revision: "1" },
        after: { id: "/srv/secret", path: "/srv/secret", revision: unknown },
        decision: { action: "update", reasons: [{ kind: "config", paths: [at("secret_content")] }] },
      })),
      ...changesOnHosts(["web2"], () => ({
        member: "tools",
        kind: "package",
        before: { id: "jq, tree", names: strings("tree", "jq"), version: "1", revision: "1" },
        after: { id: "htop, tree", names: strings("tree", "htop"), version: unknown, revision: unknown },
        unread: true,
        decision: { action: "update", reasons: [{ kind: "config", paths: [at("names", 1)] }] },
      })),
      change({
        host: "web2",
        member: "notes",
        before: { id: "/srv/notes", path: "/srv/notes", revision: "1" },
        after: { id: "/srv/notes", path: "/srv/notes", revision: "1" },
        movedFrom: 'conn3x_file.web__old["web9"]',
        decision: { action: "none" },
      }),
      ...changesOnHosts(["web1"], () => ({
        member: "gone",
        kind: "directory",
        before: { id: "/srv/gone", path: "/srv/gone", revision: "gone1" },
        decision: { action: "delete", reasons: [{ kind: "removed" }] },
      })),
      ...changesOnHosts(["web1"], () => ({
        member: "reload",
        kind: "service_action",
        before: { id: "nginx", name: "nginx", action: "reload", triggers: strings("1", "gone1") },
        after: { id: "nginx", name: "nginx", action: "reload", triggers: strings("1") },
        decision: { action: "replace", reasons: [{ kind: "triggers" }], requiresReplace: [at("triggers")] },
      })),
    ]),
};

describe.each(Object.entries(scenarios))("%s", (situation, planned) => {
  test.each([60, 80, 100, 120, 200])("matches the snapshot at %i columns", (width) => {
    const colors = pico.createColors(false);
    const text = renderPlan(planned(), { colors, width, format: "circuits", expand: false });
    const file = join(screensDirectory, situation, `${width}.txt`);
    if (shouldWriteScreens && !existsSync(file)) {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
    expect(text).toBe(readFileSync(file, "utf8"));
    const wide = text.split("\n").filter((line) => displayWidth(line) > width);
    expect(wide).toEqual([]);
  });

  test("matches the Markdown snapshot", () => {
    const text = reportMarkdown(planReport(planned()), []);
    const file = join(screensDirectory, situation, "comment.md");
    if (shouldWriteScreens && !existsSync(file)) writeFileSync(file, text);
    expect(text).toBe(readFileSync(file, "utf8"));
  });

  test("shows the same symbols and text with and without colour", () => {
    const options = { width: 120, format: "circuits", expand: false } as const;
    const colored = renderPlan(planned(), { ...options, colors: pico.createColors(true) });
    // biome-ignore lint/suspicious/noControlCharactersInRegex: ANSI colour codes start with the escape character.
    expect(colored.replace(/\u001b\[\d+m/g, "")).toBe(
      renderPlan(planned(), { ...options, colors: pico.createColors(false) }),
    );
  });
});

test.each([
  ["own", 40],
  ["module/step", 3],
])("truncates the content of %s after %i lines unless -expand is used", (member, limit) => {
  const content = Array.from({ length: 43 }, (_, i) => `line ${i + 1}`).join("\n");
  const planned = plan([change(created(member, "file", { id: "/a", path: "/a", content }))]);
  const shown = (expand: boolean) =>
    renderPlan(planned, { colors: pico.createColors(false), width: 80, format: "circuits", expand });
  expect(shown(false)).toContain(
    `      + line ${limit}\n      + ${43 - limit} more lines (use -expand to show them)\n`,
  );
  expect(shown(true)).toContain("      + line 42\n      + line 43\n");
});

test("the documentation quotes the current screens", () => {
  for (const [page, screen] of [
    ["concepts.md", "drift-on-one-of-sixty/100.txt"],
    ["reference/lifecycle.md", "everything/120.txt"],
  ] as const)
    expect(readFileSync(join(import.meta.dirname, "../../../../docs", page), "utf8")).toContain(
      readFileSync(join(screensDirectory, screen), "utf8").trim(),
    );
});

test("shows only the changed entries of a large map", () => {
  const map = (value: string) => object({ A: value, B: "x".repeat(100) });
  expect(settingLines("labels", map("1"), map("2"), true).map(lineText)).toEqual([
    "~ labels {",
    "~   A = 1 -> 2",
    "  }",
  ]);
});

test("wraps a long content line between words with a hanging indent, and preserves its spaces", () => {
  const content = "  log_format  main one two three four five six seven eight nine ten\n";
  const planned = plan([change(created("long", "file", { id: "/a", path: "/a", content }))]);
  expect(
    renderPlan(planned, { colors: pico.createColors(false), width: 40, format: "circuits", expand: false }),
  ).toContain(
    "      +   log_format  main one two three\n          four five six seven eight nine\n          ten\n",
  );
});
