import pico from "picocolors";
import { describe, expect, it } from "vitest";
import { withMark } from "../../values/marks.ts";
import { at } from "../../values/path.ts";
import { dynamicType, stringType } from "../../values/type.ts";
import {
  listValue,
  mapValue,
  nullValue,
  numberValue,
  objectValue,
  stringValue,
  tupleValue,
  unknownValue,
} from "../../values/value.ts";
import { renderPlan } from "./plan.ts";
import { type ChangeOptions, change, plan } from "./testing/plan-builders.ts";

const options = {
  colors: pico.createColors(false),
  width: 78,
  format: "resources",
  expand: false,
  replaceSteps: false,
} as const;
const unknown = unknownValue(stringType);
const secret = (text: string) => withMark(stringValue(text), "sensitive");

/** Renders the entries of a plan without the legend. */
function renderEntries(changes: readonly ChangeOptions[], expand = false): string {
  const text = renderPlan(plan(changes.map(change)), { ...options, expand });
  return text.slice(text.indexOf("\n  # ") + 1);
}

const handler = (host: string, revision: string): ChangeOptions => ({
  host,
  member: "reload",
  kind: "service_action",
  before: { name: "nginx", action: "reload", triggers: tupleValue([stringValue(revision)]) },
  after: { name: "nginx", action: "reload", triggers: tupleValue([unknown]) },
  decision: {
    action: "replace",
    reasons: [{ kind: "triggers", dependencies: [`conn3x_file.web__config["${host}"]`] }],
    requiresReplace: [at("triggers")],
  },
});

const driftedFile = (host: string, revision: string): ChangeOptions => ({
  host,
  before: { path: "/etc/a", mode: "0600", revision },
  after: { path: "/etc/a", mode: "0644", revision: unknown },
  decision: { action: "update", reasons: [{ kind: "drift", paths: [at("mode")] }] },
});

describe("renderPlan", () => {
  it("X8, X9: shows reverted drift and the handler that it triggers", () => {
    expect(
      renderEntries([driftedFile("web1", "9f86d081884c7d65"), handler("web1", "9f86d081884c7d65")]),
    ).toBe(
      `  # conn3x_file.web__config["web1"] changed outside Conn3x and will be reverted
  ~ resource "conn3x_file" "web__config" {
      ~ mode     = "0600" -> "0644"
        path     = "/etc/a"
      ~ revision = "9f86d081884c7d65" -> (known after apply)
    }

  # conn3x_service_action.web__reload["web1"] will run because conn3x_file.web__config["web1"] will be updated
-/+ resource "conn3x_service_action" "web__reload" {
        name     = "nginx"
      ~ triggers = [ "9f86d081884c7d65" -> (known after apply) ]  # forces replacement
        # (1 unchanged attribute hidden)
    }

Plan: 0 to create, 1 to update, 1 to replace, 0 to delete, 0 unchanged. 1 of 1 host will change.
`,
    );
  });

  it("shows a legend of the symbols that it uses", () => {
    expect(renderPlan(plan([change(driftedFile("web1", "a"))]), options)).toContain(`
Conn3x will perform the following actions, indicated with these symbols:
    ~ update in place

  # conn3x_file`);
  });

  it("folds identical changes and lists their hosts", () => {
    const text = renderEntries([
      driftedFile("web1", "1111111111111111"),
      driftedFile("web2", "2222222222222222"),
      handler("web1", "1111111111111111"),
      handler("web2", "2222222222222222"),
    ]);
    expect(text).toBe(
      `  # conn3x_file.web__config on 2 hosts changed outside Conn3x and will be reverted
  #   web1, web2
  ~ resource "conn3x_file" "web__config" {
      ~ mode     = "0600" -> "0644"
        path     = "/etc/a"
      ~ revision = (differs by host) -> (known after apply)
    }

  # conn3x_service_action.web__reload on 2 hosts will run because conn3x_file.web__config will be updated
  #   web1, web2
-/+ resource "conn3x_service_action" "web__reload" {
        name     = "nginx"
      ~ triggers = [ (differs by host) -> (known after apply) ]  # forces replacement
        # (1 unchanged attribute hidden)
    }

Plan: 0 to create, 2 to update, 2 to replace, 0 to delete, 0 unchanged. 2 of 2 hosts will change.
`,
    );
  });

  it("does not count a host as changed if only its state is updated", () => {
    const recorded: ChangeOptions = {
      host: "web2",
      before: { path: "/etc/a", on_remove: "keep", revision: "2222" },
      after: { path: "/etc/a", on_remove: "delete", revision: "2222" },
      decision: { action: "update", reasons: [{ kind: "config", paths: [at("on_remove")] }] },
    };
    expect(renderEntries([driftedFile("web1", "1111"), recorded])).toContain(
      "2 to update, 0 to replace, 0 to delete, 0 unchanged. 1 of 2 hosts will change.",
    );
  });

  it("shows each host with -expand", () => {
    const text = renderEntries([driftedFile("web1", "1111"), driftedFile("web2", "2222")], true);
    expect(text.match(/^ {2}# .*$/gm)).toEqual([
      '  # conn3x_file.web__config["web1"] changed outside Conn3x and will be reverted',
      '  # conn3x_file.web__config["web2"] changed outside Conn3x and will be reverted',
    ]);
    expect(text).toContain('~ revision = "2222" -> (known after apply)');
  });

  it("does not fold changes that differ in a setting", () => {
    const other: ChangeOptions = {
      ...driftedFile("web2", "b"),
      before: { path: "/etc/a", mode: "0640", revision: "b" },
    };
    expect(renderEntries([driftedFile("web1", "a"), other]).match(/^ {2}# /gm)).toHaveLength(2);
  });

  it("folds each for_each key of a step separately across hosts", () => {
    const tool = (host: string, key: string): ChangeOptions => ({
      host,
      member: "tools",
      kind: "package",
      key,
      after: { name: key },
      decision: { action: "create", reasons: [{ kind: "create" }] },
    });
    const text = renderEntries([tool("a", "curl"), tool("b", "curl"), tool("a", "git"), tool("b", "git")]);
    expect(text.match(/^ {2}# conn3x.*$/gm)).toEqual([
      "  # conn3x_package.web__tools (curl) on 2 hosts will be installed",
      "  # conn3x_package.web__tools (git) on 2 hosts will be installed",
    ]);
  });

  it("replaces the host name in the keys of a trigger map when folding", () => {
    const keyed = (host: string): ChangeOptions => ({
      ...handler(host, "x"),
      before: {
        triggers: tupleValue([mapValue(stringType, new Map([[`${host}/curl`, stringValue(host)]]))]),
      },
      after: { triggers: tupleValue([mapValue(stringType, new Map([[`${host}/curl`, unknown]]))]) },
    });
    expect(renderEntries([keyed("a"), keyed("b")])).toContain(
      `      ~ triggers = [  # forces replacement
          ~ {
              ~ "HOST/curl" = (differs by host) -> (known after apply)
            },
        ]
`,
    );
  });

  it("shows only a count for hosts beyond the first 20", () => {
    const many = Array.from({ length: 25 }, (_, i) => driftedFile(`h${i}`, `r${i}`));
    expect(renderEntries(many)).toContain(
      `  #   h0, h1, h2, h3, h4, h5, h6, h7, h8, h9, h10, h11, h12, h13, h14, h15,
  #   h16, h17, h18, h19 and 5 more (use -expand to list them)
`,
    );
  });

  it("shows a new object without unset attributes, and its content as a heredoc", () => {
    const text = renderEntries([
      {
        after: {
          path: "/etc/motd",
          content: "Hello\nthere\n",
          mode: "0644",
          owner: nullValue(stringType),
          size: numberValue(12),
          tags: listValue(stringType, [stringValue("a"), stringValue("b")]),
          empty: listValue(stringType, []),
          revision: unknown,
          ssh: objectValue({ address: stringValue("10.0.0.1") }),
          drift: objectValue({ mode: stringValue("warn") }),
        },
        decision: { action: "create", reasons: [{ kind: "create" }] },
      },
    ]);
    expect(text).toBe(
      `  # conn3x_file.web__config["web1"] will be created
  + resource "conn3x_file" "web__config" {
      + content  = <<-EOT
            Hello
            there
        EOT
      + empty    = []
      + mode     = "0644"
      + path     = "/etc/motd"
      + revision = (known after apply)
      + size     = 12
      + tags     = [
          + "a",
          + "b",
        ]

      + drift {
          + mode = "warn"
        }
    }

Plan: 1 to create, 0 to update, 0 to replace, 0 to delete, 0 unchanged. 1 of 1 host will change.
`,
    );
  });

  it("shows the attributes of a deleted object", () => {
    const text = renderEntries([
      {
        before: { path: "/etc/a", tags: listValue(stringType, [stringValue("a")]), content: "x\n" },
        decision: { action: "delete", reasons: [{ kind: "removed" }] },
      },
    ]);
    expect(text).toContain(
      `  # conn3x_file.web__config["web1"] will be deleted because it is no longer in the configuration
  - resource "conn3x_file" "web__config" {
      - content = <<-EOT
            x
        EOT -> null
      - path    = "/etc/a" -> null
      - tags    = [
          - "a",
        ] -> null
    }
`,
    );
  });

  it("shows changed content as a unified diff with three lines of context", () => {
    const numbered = Array.from({ length: 30 }, (_, i) => `line ${i + 1}`);
    const before = `${numbered.join("\n")}\n`;
    const after = before.replace("line 10\n", "line ten\n").replace("line 25\n", "");
    const text = renderEntries([
      {
        before: { content: before },
        after: { content: after },
        decision: { action: "update", reasons: [{ kind: "config", paths: [at("content")] }] },
      },
    ]);
    expect(text).toContain(
      `  # conn3x_file.web__config["web1"] will be updated because its content changed in the configuration
  ~ resource "conn3x_file" "web__config" {
      ~ content = <<-EOT
            @@ -7,7 +7,7 @@
            line 7
            line 8
            line 9
          - line 10
          + line ten
            line 11
            line 12
            line 13
            @@ -22,7 +22,6 @@
            line 22
            line 23
            line 24
          - line 25
            line 26
            line 27
            line 28
        EOT
    }
`,
    );
  });

  it("shows short content in full and reports a missing final newline", () => {
    const text = renderEntries([
      { before: { content: "a\nb\n" }, after: { content: "a\nb" }, decision: { action: "update" } },
    ]);
    expect(text).toContain(
      `      ~ content = <<-EOT
            a
          - b
          + b
            \\ No newline at end of file
        EOT
`,
    );
  });

  it("never shows sensitive values", () => {
    const text = renderEntries([
      {
        before: {
          content: secret("old-secret\n"),
          list: tupleValue([secret("s1"), stringValue("x")]),
          gone: secret("s2"),
        },
        after: {
          content: stringValue("new-secret\n"),
          list: tupleValue([secret("s3"), stringValue("x")]),
          gone: nullValue(stringType),
        },
        decision: { action: "update" },
      },
      { host: "web2", after: { content: secret("s4") }, decision: { action: "create" } },
    ]);
    expect(text).not.toMatch(/secret\b(?! value)|s[1-4]/);
    expect(text).toContain("      ~ content = (sensitive value)\n");
    expect(text).toContain("          ~ (sensitive value),\n");
    expect(text).toContain("      - gone    = (sensitive value) -> null\n");
    expect(text).toContain("      + content = (sensitive value)\n");
  });

  it("shows only the size of binary content", () => {
    const text = renderEntries([
      {
        before: { content: "\0\x01" },
        after: { content: `\0${"x".repeat(1234)}` },
        decision: { action: "update" },
      },
    ]);
    expect(text).toContain("      ~ content = (binary, 2 bytes) -> (binary, 1.2 kB)\n");
  });

  it("escapes terminal control sequences in content", () => {
    const text = renderEntries([
      { before: { content: "a\n" }, after: { content: "\x1b]0;x\n" }, decision: { action: "update" } },
    ]);
    expect(text).not.toContain("\x1b");
    expect(text).toContain("+ ␛]0;x");
  });

  it("distinguishes drift from configuration edits", () => {
    const text = renderEntries([
      {
        before: { content: "a", mode: "0600" },
        after: { content: "b", mode: "0644" },
        decision: {
          action: "update",
          reasons: [
            { kind: "config", paths: [at("content")] },
            { kind: "drift", paths: [at("mode")] },
          ],
          edits: [{ path: at("content"), before: stringValue("a"), after: stringValue("b") }],
          drift: [{ path: at("mode"), before: stringValue("0644"), after: stringValue("0600") }],
        },
      },
    ]);
    expect(text).toContain(
      `  # conn3x_file.web__config["web1"] will be updated because its content changed in the configuration and its mode changed outside Conn3x
  ~ resource "conn3x_file" "web__config" {
      ~ content = "a" -> "b"
      ~ mode    = "0600" -> "0644"  # changed outside Conn3x
    }
`,
    );
  });

  it("shows only the changed elements of maps, lists and blocks", () => {
    const strings = (entries: Record<string, string>) =>
      mapValue(stringType, new Map(Object.entries(entries).map(([key, text]) => [key, stringValue(text)])));
    const list = (...texts: string[]) => listValue(stringType, texts.map(stringValue));
    const text = renderEntries([
      {
        before: {
          environment: strings({ A: "1", B: "2", LONG: "3" }),
          groups: list("a", "b", "c"),
          ssh: objectValue({
            address: stringValue("x"),
            user: stringValue("u"),
            key: nullValue(stringType),
          }),
        },
        after: {
          environment: strings({ A: "1", B: "4", "C D": "5" }),
          groups: list("a", "x", "c", "d"),
          ssh: objectValue({
            address: stringValue("y"),
            user: stringValue("u"),
            key: nullValue(stringType),
          }),
        },
        decision: { action: "update" },
      },
    ]);
    expect(text).toContain(
      `      ~ environment = {
          ~ "B"    = "2" -> "4"
          + "C D"  = "5"
          - "LONG" = "3" -> null
            # (1 unchanged element hidden)
        }
      ~ groups      = [
          ~ "b" -> "x",
          + "d",
            # (2 unchanged elements hidden)
        ]

      ~ ssh {
          ~ address = "x" -> "y"
            # (1 unchanged attribute hidden)
        }
    }
`,
    );
  });

  it("shows a list whose new value is unknown", () => {
    const text = renderEntries([
      {
        before: { groups: tupleValue([stringValue("a")]) },
        after: { groups: unknownValue(dynamicType) },
        decision: { action: "update" },
      },
    ]);
    expect(text).toContain(
      `      ~ groups = [
          - "a",
        ] -> (known after apply)
`,
    );
  });

  it("reports that there are no changes", () => {
    const same: ChangeOptions = {
      before: { path: "/a" },
      after: { path: "/a" },
      decision: { action: "none" },
    };
    expect(renderPlan(plan([change(same), change({ ...same, host: "web2" })]), options)).toBe(`
No changes. The hosts match the configuration.

Checked 2 instances on 2 hosts and found nothing to do.
`);
  });

  it("does not claim that unread hosts match the configuration", () => {
    const same: ChangeOptions = {
      before: { path: "/a" },
      after: { path: "/a" },
      decision: { action: "none" },
    };
    const unreadChange: ChangeOptions = { ...same, host: "web2", unread: true };
    expect(renderPlan(plan([change(same), change(unreadChange)]), options)).toBe(`
web2 was not read. The objects that were read match the configuration.

Checked 1 instance on 1 host and found nothing to do.
`);
    expect(renderPlan(plan([change(unreadChange)]), options)).toBe(
      "\nweb2 was not read. The state matches the configuration, but drift was not checked.\n",
    );
    expect(renderPlan(plan([{ ...change(unreadChange), unreached: true }]), options)).toBe(
      "\nweb2 was not read. The state matches the configuration, but drift was not checked.\n",
    );
    expect(renderPlan(plan([]), options)).toBe(
      "\nNo changes. The configuration does not manage any objects.\n",
    );
    expect(renderEntries([unreadChange, driftedFile("web1", "a")])).toContain(
      "Plan: web2 was not read. 0 to create, 1 to update,",
    );
  });

  it("omits the host count for resources outside circuits", () => {
    const same: ChangeOptions = {
      before: { path: "/a" },
      after: { path: "/a" },
      decision: { action: "none" },
    };
    const alone = { ...change(same), host: undefined };
    expect(renderPlan(plan([alone]), options)).toBe(
      "\nNo changes. The hosts match the configuration.\n\nChecked 1 instance and found nothing to do.\n",
    );
    expect(renderPlan(plan([alone, { ...alone, unread: true }]), options)).toBe(
      "\nNo changes. The objects that were read match the configuration.\n\nChecked 1 instance and found nothing to do.\n",
    );
  });

  it("does not count the handlers of hosts that were not read", () => {
    const same: ChangeOptions = {
      before: { path: "/a" },
      after: { path: "/a" },
      decision: { action: "none" },
    };
    const handler = { ...same, member: "reload", kind: "service_action" };
    const unreadChange: ChangeOptions = { ...same, host: "web2", unread: true };
    const changes = [
      change(same),
      change(handler),
      change(unreadChange),
      change({ ...handler, host: "web2" }),
    ];
    expect(renderPlan(plan(changes), options)).toContain(
      "Checked 2 instances on 1 host and found nothing to do.\n",
    );
  });

  it("distinguishes a partly read host from an unread host", () => {
    const same: ChangeOptions = {
      before: { path: "/a" },
      after: { path: "/a" },
      decision: { action: "none" },
    };
    const other: ChangeOptions = { ...same, member: "other", unread: true };
    expect(renderPlan(plan([change(same), change(other)]), options)).toBe(`
web1 was only partly read. The objects that were read match the configuration.

Checked 1 instance on 1 host and found nothing to do.
`);
    expect(renderEntries([other, driftedFile("web1", "a"), { ...other, host: "web2" }])).toContain(
      "web2 was not read. web1 was only partly read. ",
    );
    // Handlers and completed commands read nothing from the host. Planning a new object does, because it checks whether
    // the object exists.
    const handler: ChangeOptions = { ...same, kind: "service_action" };
    const made: ChangeOptions = { after: { path: "/b" }, member: "made", decision: { action: "create" } };
    const ran: ChangeOptions = { ...same, kind: "command" };
    expect(renderEntries([other, handler, ran, driftedFile("web2", "a")])).toContain("web1 was not read. ");
    expect(renderEntries([other, made])).toContain("web1 was only partly read. ");
    expect(renderEntries([other, { ...made, unread: true }])).toContain("web1 was not read. ");
  });

  it("counts kept objects separately from deleted objects", () => {
    const deletion = (keeps?: "there_before" | "no_object"): ChangeOptions => ({
      before: { path: "/a" },
      decision: { action: "delete", reasons: [{ kind: "destroy" }], ...(keeps ? { keeps } : {}) },
    });
    const text = renderEntries([deletion("there_before"), { ...deletion(), host: "web2" }]);
    expect(text).toContain(
      "will be removed from the state but left on the host (Conn3x did not create it)\n",
    );
    expect(text).toContain('["web2"] will be destroyed\n');
    expect(text).toContain("1 to delete, 1 to leave on the host, 0 unchanged.");
    expect(renderEntries([deletion("no_object"), { ...deletion(), host: "web2" }])).toContain(
      "1 to delete, 1 to forget, 0 unchanged.",
    );
  });

  it("shows changed outputs", () => {
    const outputs = [
      { name: "same", before: stringValue("x"), after: stringValue("x"), sensitive: false },
      { name: "url", before: stringValue("a"), after: stringValue("b"), sensitive: false },
      { name: "token", before: undefined, after: stringValue("t0p"), sensitive: true },
    ];
    expect(
      renderPlan(plan([], { outputs }), options),
    ).toBe(`Plan: 0 to create, 0 to update, 0 to replace, 0 to delete, 0 unchanged.

Changes to outputs:
  ~ url   = "a" -> "b"
  + token = (sensitive value)
`);
  });

  it("colours the change symbols", () => {
    const text = renderPlan(plan([change(driftedFile("web1", "a"))]), {
      ...options,
      colors: pico.createColors(true),
    });
    expect(text).toContain("\x1b[33m      ~\x1b[39m mode");
  });
});
