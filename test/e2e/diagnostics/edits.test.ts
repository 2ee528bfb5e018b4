/** Triggers the diagnostic codes of the kinds that edit a part of a file. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of file edits", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  triggers("line", "missing-argument", {
    settings: 'path = "/srv/a"',
    detail: 'Set "line", "regexp" or both',
  });
  triggers("line", "file-not-found", {
    settings: 'path = "/srv/missing"; line = "a"',
    detail: "/srv/missing does not exist",
  });
  triggers("line", "file-not-found", {
    when: "the file is deleted after the plan",
    setUp: "echo b >/srv/vanishing",
    settings: 'path = "/srv/vanishing"; line = "a"',
    phase: "apply",
    beforeApply: "rm /srv/vanishing",
    detail: "/srv/vanishing does not exist",
  });
  triggers("ini", "private-file-hidden", {
    setUp: "install -m 0600 /dev/null /srv/private.ini",
    settings: 'path = "/srv/private.ini"; key = "password"; value = "(other content, 7 bytes, 0 lines)"',
    detail: "is only a placeholder",
  });
  triggers("line", "lines-removed", {
    setUp: "printf 'k=1\\nk=2\\n' >/srv/removed",
    settings: 'path = "/srv/removed"; regexp = "^k="; state = "absent"',
    detail: "2 lines will be removed",
  });
  triggers("line", "line-replaced", {
    setUp: "printf 'k=0\\nk=1\\n' >/srv/replaced",
    settings: 'path = "/srv/replaced"; regexp = "^k=[01]"; line = "k=2"',
    detail: "2 lines will be replaced in /srv/replaced.",
  });

  triggers("line", "regexp-does-not-match-line", {
    settings: 'path = "/srv/a"; create = true; regexp = "^a"; line = "b"',
    detail: "the old line will remain",
  });
  triggers("line", "regexp-matches-every-line", {
    settings: 'path = "/srv/a"; regexp = ".*"; state = "absent"',
    detail: "would remove every line",
  });
  triggers("line", "backreferences-without-groups", {
    settings: 'path = "/srv/a"; line = "b"; backrefs = true',
    detail: '"backrefs" requires "regexp"',
  });
  triggers("line", "unknown-capture-group", {
    settings: String.raw`path = "/srv/a"; regexp = "^(a)"; line = "\\2"; backrefs = true`,
    detail: "does not define that capture group",
  });
  triggers("line", "line-too-long", {
    settings: `path = "/etc/login.defs"; line = "${"x".repeat(901)}"`,
    detail: "at most 900 bytes",
  });
  triggers("line", "line-misplaced", {
    setUp: "printf '[sshd]\\nenabled = true\\n[postfix]\\n' >/srv/jails",
    settings: 'path = "/srv/jails"; line = "enabled = true"; insert_after = "postfix"',
    detail: "use an ini or block step",
  });
  triggers("line", "insertion-anchor-not-found", {
    setUp: "echo a >/srv/anchor",
    settings: 'path = "/srv/anchor"; line = "b"; insert_after = "^z"',
    detail: "The new line will be added at the end",
  });

  triggers("block", "missing-argument", { settings: 'path = "/srv/a"; name = "b"', detail: 'Set "content"' });
  triggers("block", "block-contains-marker", {
    settings: 'path = "/srv/a"; name = "b"; marker = "# {mark} {name}"; content = "# END b"',
    detail: "includes a marker line",
  });
  const blockInMatch =
    'path = "/etc/ssh/sshd_config.d/misplaced.conf"; name = "b"; marker = "# {mark} {name}"; content = "X11Forwarding no"';
  triggers("block", "line-misplaced", {
    setUp: `printf 'Match User plain\\n# BEGIN b\\nX11Forwarding no\\n# END b\\n' >/etc/ssh/sshd_config.d/misplaced.conf`,
    earlier: blockInMatch,
    settings: blockInMatch,
    detail: "in the Match block on line 1",
    cleanUp: "rm /etc/ssh/sshd_config.d/misplaced.conf",
  });
  triggers("block", "insertion-anchor-not-found", {
    setUp: "echo a >/srv/block-anchor",
    settings: 'path = "/srv/block-anchor"; name = "b"; content = "c"; insert_before = "^z"',
    detail: "The new block will be added at the end",
  });

  triggers("hosts_entry", "missing-argument", { settings: 'name = "db"', detail: 'Set "addresses"' });
  triggers("hosts_entry", "line-too-long", {
    settings: 'name = "db"; addresses = ["192.0.2.1"]; aliases = formatlist("alias%d", range(100))',
    detail: "musl",
  });
  triggers("hosts_entry", "invalid-localhost-address", {
    settings: 'name = "localhost"; addresses = ["192.0.2.1"]',
    detail: "refers to localhost",
  });

  triggers("ini", "value-ends-with-backslash", {
    settings: String.raw`path = "/etc/systemd/a.conf"; key = "k"; value = "v\\"`,
    detail: "line continuation",
  });

  triggers("ini", "missing-argument", { settings: 'path = "/srv/a"; key = "k"', detail: 'Set "value"' });
  triggers("ini", "line-too-long", {
    settings: `path = "/etc/login.defs"; key = "k"; value = "${"x".repeat(901)}"`,
    detail: "at most 900 bytes",
  });

  const withoutValue = { settings: 'path = "/srv/a"; key = ["k"]', detail: 'Set "value"' };
  triggers("json_value", "missing-argument", withoutValue);
  triggers("yaml_value", "missing-argument", withoutValue);
  triggers("toml_value", "missing-argument", withoutValue);

  triggers("limits", "missing-argument", {
    settings: 'name = "a"; domain = "plain"',
    detail: 'Set "soft", "hard" or both',
  });
  triggers("limits", "soft-limit-exceeds-hard-limit", {
    settings: 'name = "a"; domain = "plain"; soft = { nofile = 2048 }; hard = { nofile = 1024 }',
    detail: "The soft limit for nofile",
  });
  triggers("limits", "open-files-limit-too-high", {
    settings: 'name = "a"; domain = "plain"; hard = { nofile = 2147483647 }',
    detail: "fs.nr_open",
  });
  triggers("limits", "login-access-removed", {
    settings: 'name = "a"; domain = "deploy"; hard = { maxlogins = 0 }',
    detail: "deploy",
  });

  triggers("replace", "unknown-capture-group", {
    settings: String.raw`path = "/srv/a"; regexp = "(a)"; replacement = "\\2"`,
    detail: "capture group 2",
  });
  triggers("replace", "line-replaced", {
    setUp: "printf 'j=1\\nk=1\\n' >/srv/substituted",
    settings: 'path = "/srv/substituted"; regexp = "1"; replacement = "2"',
    detail: "2 lines will be replaced in /srv/substituted.",
  });
  triggers("replace", "no-match-to-replace", {
    setUp: "echo a >/srv/unmatched",
    settings: 'path = "/srv/unmatched"; regexp = "x"; replacement = "y"',
    detail: "contains neither a match",
  });

  triggers("line", "secret-exposed", {
    setUp: "echo '' >/srv/readable.line",
    settings: 'path = "/srv/readable.line"; regexp = "^k="; secret_line = "k=hush"',
    detail: "every user of the host can read",
  });
  triggers("block", "secret-exposed", {
    setUp: "echo '' >/srv/readable.block",
    settings: 'path = "/srv/readable.block"; name = "k"; secret_content = "hush"',
    detail: "every user of the host can read",
  });
  triggers("ini", "secret-exposed", {
    setUp: "echo '' >/srv/readable.ini",
    settings: 'path = "/srv/readable.ini"; key = "k"; secret_value = "hush"',
    detail: "every user of the host can read",
  });
  triggers("json_value", "secret-exposed", {
    setUp: "echo '{}' >/srv/readable.json_value",
    settings: 'path = "/srv/readable.json_value"; key = ["k"]; secret_value = "hush"',
    detail: "every user of the host can read",
  });
  triggers("yaml_value", "secret-exposed", {
    setUp: "echo '' >/srv/readable.yaml_value",
    settings: 'path = "/srv/readable.yaml_value"; key = ["k"]; secret_value = "hush"',
    detail: "every user of the host can read",
  });
  triggers("toml_value", "secret-exposed", {
    setUp: "echo '' >/srv/readable.toml_value",
    settings: 'path = "/srv/readable.toml_value"; key = ["k"]; secret_value = "hush"',
    detail: "every user of the host can read",
  });
  triggers("line", "secret-in-foreign-file", {
    setUp: "echo '' | install -m 600 -o plain /dev/stdin /srv/foreign.line",
    settings: 'path = "/srv/foreign.line"; create = true; regexp = "^k="; secret_line = "k=hush"',
    detail: 'remove "create"',
  });
  triggers("block", "secret-in-foreign-file", {
    setUp: "echo '' | install -m 600 -o plain /dev/stdin /srv/foreign.block",
    settings: 'path = "/srv/foreign.block"; create = true; name = "k"; secret_content = "hush"',
    detail: 'create_owner = "plain"',
  });
  triggers("ini", "secret-in-foreign-file", {
    setUp: "echo '' | install -m 600 -o plain /dev/stdin /srv/foreign.ini",
    settings: 'path = "/srv/foreign.ini"; create = true; key = "k"; secret_value = "hush"',
    detail: 'create_owner = "plain"',
  });
  triggers("json_value", "secret-in-foreign-file", {
    setUp: "echo '{}' | install -m 600 -o plain /dev/stdin /srv/foreign.json_value",
    settings: 'path = "/srv/foreign.json_value"; create = true; key = ["k"]; secret_value = "hush"',
    detail: 'create_owner = "plain"',
  });
  triggers("yaml_value", "secret-in-foreign-file", {
    setUp: "echo '' | install -m 600 -o plain /dev/stdin /srv/foreign.yaml_value",
    settings: 'path = "/srv/foreign.yaml_value"; create = true; key = ["k"]; secret_value = "hush"',
    detail: 'create_owner = "plain"',
  });
  triggers("toml_value", "secret-in-foreign-file", {
    setUp: "echo '' | install -m 600 -o plain /dev/stdin /srv/foreign.toml_value",
    settings: 'path = "/srv/foreign.toml_value"; create = true; key = ["k"]; secret_value = "hush"',
    detail: 'create_owner = "plain"',
  });
  triggers("line", "invalid-secret-line", {
    settings: 'path = "/srv/a"; secret_line = "k=hush"',
    detail: 'it needs "regexp" to find the line again',
  });
});
