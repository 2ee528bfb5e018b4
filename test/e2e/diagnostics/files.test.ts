/** Triggers the diagnostic codes of the kinds that manage whole files, links and directories. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases, step } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of files", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  triggers("absent", "directory-not-empty", {
    setUp: "mkdir -p /srv/full/a",
    settings: 'path = "/srv/full"',
    detail: "/srv/full is a directory that is not empty",
  });
  triggers("absent", "empty-path-component", {
    settings: 'path = "/srv//a"',
    detail: "two consecutive slashes",
  });
  triggers("absent", "path-too-close-to-root", {
    settings: 'path = "/srv"; recurse = true',
    detail: "directly below /",
  });

  triggers("directory", "recursion-without-attributes", {
    settings: 'path = "/srv/a"; recurse = true',
    detail: "none of them is set",
  });
  triggers("directory", "keep-without-purge", {
    settings: 'path = "/srv/a"; keep = ["b"]',
    detail: '"keep" only has an effect',
  });
  triggers("directory", "directory-change-blocked", {
    settings: 'path = "/srv/blocked-directory"',
    phase: "apply",
    beforeApply: "touch /srv/blocked-directory",
    detail: "/srv/blocked-directory is not a directory",
  });
  triggers("directory", "directory-files-purged", {
    setUp: "mkdir /srv/purged; touch /srv/purged/stray",
    settings: 'path = "/srv/purged"; purge = true',
    detail: "stray",
  });
  triggers("directory", "recursive-permission-change", {
    setUp: "mkdir /srv/owned; touch /srv/owned/inner",
    settings: 'path = "/srv/owned"; owner = "plain"; recurse = true',
    detail: "inner",
  });
  triggers("directory", "recursive-privilege-loss", {
    setUp: "install -D -m 4755 /dev/null /srv/setuid/program",
    settings: 'path = "/srv/setuid"; group = "staff"; recurse = true',
    detail: "program",
  });

  triggers("file", "missing-argument", { settings: 'path = "/srv/a"', detail: "A file requires one of" });
  triggers("file", "carriage-returns-in-file", {
    settings: String.raw`path = "/srv/a"; content = "#!/bin/sh\r\n"; mode = "0755"`,
    detail: "CRLF line endings",
  });
  triggers("file", "invalid-value", {
    settings: 'path = "/srv/a"; secret_content = "not encoded"; secret_encoding = "base64"',
    detail: "secret_content must be base64",
  });
  triggers("file", "secret-exposed", {
    setUp: "install -m 644 /dev/null /srv/readable.file",
    settings: 'path = "/srv/readable.file"; secret_content = "hush"',
    detail: 'Set "mode"',
  });
  triggers("file", "secret-in-foreign-file", {
    setUp: "install -m 600 -o plain /dev/null /srv/foreign.file",
    settings: 'path = "/srv/foreign.file"; secret_content = "hush"',
    detail: "belongs to the user plain",
  });
  triggers("file", "secret-access-revoked", {
    setUp: "install -d -o plain /srv/revoked",
    settings: 'path = "/srv/revoked/env"; secret_content = "hush"',
    phase: "apply",
    before: step("plant", "command", 'run = "install -m 640 -g plain /dev/null /srv/revoked/env"'),
    detail: 'set group = "plain"',
  });
  triggers("file", "local-file-read-failed", {
    settings: 'path = "/srv/a"; source = "missing.txt"',
    detail: "missing.txt on the controller",
  });
  triggers("file", "file-change-blocked", {
    settings: 'path = "/srv/blocked-file"; content = "a"',
    phase: "apply",
    beforeApply: "mkdir /srv/blocked-file",
    detail: "/srv/blocked-file is a directory",
  });
  triggers("file", "file-removal-blocked", {
    login: "plain",
    setUp: "install -d -o plain /srv/closed",
    earlier: 'path = "/srv/closed/f"; content = "a"',
    phase: "apply",
    beforeApply: "chown root /srv/closed; chmod 700 /srv/closed",
    detail: "/srv/closed/f",
  });
  triggers("file", "unsafe-path", {
    setUp:
      "install -d -o plain /srv/redirected; ln -s /etc /srv/redirected/link; chown -h plain /srv/redirected/link",
    settings: 'path = "/srv/redirected/link/f"; content = "a"',
    detail: "/srv/redirected/link",
  });
  triggers("file", "insufficient-space", {
    files: { large: "x".repeat(4 << 20) },
    setUp: "mkdir /small; mount -t tmpfs -o size=64k none /small",
    settings: 'path = "/small/f"; source = "large"',
    detail: "/small/f requires",
    cleanUp: "umount /small",
  });
  triggers("file", "unknown-user", {
    settings: 'path = "/srv/a"; content = "a"; owner = "plian"',
    detail: "The user plian does not exist",
  });
  triggers("file", "unknown-group", {
    settings: 'path = "/srv/a"; content = "a"; group = "staf"',
    detail: "The group staf does not exist",
  });
  triggers("file", "numeric-id-has-name", {
    settings: 'path = "/srv/a"; content = "a"; owner = "1001"',
    detail: 'belongs to "plain"',
  });
  triggers("file", "unit-running-without-file", {
    earlier: String.raw`path = "/etc/systemd/system/left.service"; content = "[Service]\nExecStart=/bin/sleep 600\n"`,
    drift: "systemctl start left",
    detail: "left.service will keep running",
    cleanUp: "systemctl stop left",
  });

  triggers("fragments", "missing-argument", {
    settings: 'path = "/srv/a"',
    detail: 'Set "parts", "directory" or both',
  });
  triggers("fragments", "file-assembly-blocked", {
    setUp: "mkdir /srv/parts",
    settings: 'path = "/srv/assembled"; directory = "/srv/parts"',
    phase: "apply",
    beforeApply: "rmdir /srv/parts",
    detail: "the parts directory /srv/parts",
  });

  triggers("link", "relative-link-target", {
    settings: 'path = "/srv/a"; target = "b"; kind = "hard"',
    detail: "must be an absolute path",
  });
  triggers("link", "link-change-blocked", {
    settings: 'path = "/srv/blocked-link"; target = "/etc"',
    phase: "apply",
    beforeApply: "mkdir -p /srv/blocked-link/a",
    detail: "/srv/blocked-link is a",
  });

  triggers("link", "unit-running-without-file", {
    setUp: String.raw`printf '[Service]\nExecStart=/bin/sleep 600\n' >/srv/linked.service`,
    earlier: 'path = "/etc/systemd/system/linked.service"; target = "/srv/linked.service"',
    drift: "systemctl start linked",
    detail: "linked.service will keep running",
    cleanUp: "systemctl stop linked",
  });

  triggers("permissions", "missing-argument", { settings: 'path = "/srv/a"', detail: "Set at least one of" });
  triggers("permissions", "file-not-found", {
    settings: 'path = "/srv/missing"; mode = "0600"',
    detail: "set ignore_missing = true",
  });

  triggers("tree", "local-directory-read-failed", {
    settings: 'path = "/srv/a"; source = "missing"',
    detail: /^Could not read .*missing on the controller/,
  });
  triggers("tree", "directory-files-purged", {
    files: { "site/index.html": "a" },
    setUp: "mkdir /srv/purged-tree; touch /srv/purged-tree/stray",
    settings: 'path = "/srv/purged-tree"; source = "site"; purge = true',
    detail: "stray",
  });
  triggers("tree", "secret-in-foreign-file", {
    files: { "site/key": "a" },
    setUp: "mkdir /srv/foreign-tree; install -m 600 -o plain /dev/null /srv/foreign-tree/key",
    settings: 'path = "/srv/foreign-tree"; source = "site"; file_mode = "0600"',
    detail: "belongs to the user plain",
  });
  triggers("tree", "tree-change-blocked", {
    files: { "site/index.html": "a" },
    settings: 'path = "/srv/blocked-tree"; source = "site"',
    phase: "apply",
    beforeApply: "touch /srv/blocked-tree",
    detail: "/srv/blocked-tree",
  });
});
