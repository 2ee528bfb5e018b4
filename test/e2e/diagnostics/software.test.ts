/** Triggers the diagnostic codes of the kinds that install software without the host's package manager. */
import { beforeAll, describe } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { serverUrl, unpackScript } from "../software/software-fixture.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of software", () => {
  const lab = labHosts(1);
  const triggers = defineDiagnosticCases(lab);

  triggers("archive", "missing-argument", {
    settings: 'path = "/srv/app"',
    detail: "which archive to extract",
  });
  triggers("archive", "checksum-requires-url", {
    settings: `path = "/srv/app"; host_source = "/srv/app.tar"; checksum_url = "https://example.com/sums"`,
    detail: '"checksum_url" can only be used together with "url"',
  });
  triggers("archive", "newline-in-path", {
    settings: 'path = "/srv/a\\nb"; host_source = "/srv/app.tar"',
    detail: "contains a line break",
  });
  triggers("archive", "local-file-read-failed", {
    settings: 'path = "/srv/app"; source = "missing.tar"',
    detail: "missing.tar could not be read on the controller",
  });

  const release = (name: string, source: string) => `path = "/srv/${name}"; version = "1"; ${source}`;
  const recordRelease = (name: string, origin: string) =>
    `mkdir -p /srv/${name}/releases/.conn3x /srv/${name}/releases/1 && echo id ${origin} >/srv/${name}/releases/.conn3x/1.release`;
  triggers("release_directory", "missing-argument", {
    settings: release("unchecked", 'url = "https://example.com/a.tgz"'),
    detail: 'Set "checksum" or "checksum_url"',
  });
  triggers("release_directory", "local-file-read-failed", {
    settings: release("missing", 'source = "missing.tar"'),
    detail: "missing.tar is missing or unreadable on the controller",
  });
  triggers("release_directory", "path-type-conflict", {
    setUp: "mkdir -p /srv/foreign/releases/1",
    settings: release("foreign", 'repository = "/srv/a.git"'),
    detail: "is not a release that Conn3x created",
  });
  triggers("release_directory", "release-source-changed", {
    setUp: recordRelease("changed", "ref:v1"),
    settings: release("changed", 'repository = "/srv/a.git"; ref = "v2"'),
    detail: "was created from the Git reference v1, but the configuration specifies v2",
  });
  triggers("release_directory", "release-path-not-shared", {
    setUp: `${recordRelease("unshared", "ref:1")} && mkdir /srv/unshared/releases/1/log`,
    earlier: release("unshared", 'repository = "/srv/a.git"; shared = ["log"]'),
    settings: release("unshared", 'repository = "/srv/a.git"; shared = ["log"]'),
    detail: "/srv/unshared/releases/1/log is not a link to the shared path",
  });
  triggers("release_retention", "release-not-deleted", {
    setUp: `${recordRelease("mounted", "ref:1")} && mount -t tmpfs none /srv/mounted/releases/1`,
    earlier: 'path = "/srv/mounted"; version = "2"',
    settings: 'path = "/srv/mounted"; version = "2"',
    detail: "failed to delete /srv/mounted/releases/1",
    cleanUp: "umount /srv/mounted/releases/1",
  });

  triggers("download", "download-blocked", {
    settings: `path = "/srv/download"; url = "${serverUrl}/a"; checksum = "sha256:${"0".repeat(64)}"`,
    phase: "apply",
    beforeApply: "mkdir /srv/download",
    detail: "/srv/download is a directory",
  });

  triggers("flatpak", "missing-argument", {
    settings: 'name = "org.test.One"; remote_url = "https://example.com/test.flatpakrepo"',
    detail: "needs a name",
  });
  triggers("flatpak", "unknown-flatpak-remote", {
    setUp: `${unpackScript("flatpak")}; flatpak remote-add --no-gpg-verify first http://127.0.0.1:1`,
    settings: 'name = "org.test.One"; remote = "frist"',
    detail: 'Did you mean "first"',
  });

  triggers("python_environment", "interpreter-not-found", {
    settings: 'path = "/srv/venv"; python = "python2.1"',
    detail: "python2.1 is not installed",
  });

  describe("with Git", () => {
    beforeAll(() =>
      lab.hosts[0].must(`set -e; ${unpackScript("git")}
git init -qb main /srv/origin; cd /srv/origin; echo a >page; git add page
git -c user.name=a -c user.email=a@localhost commit -qm first`),
    );
    const checkout = (name: string) => `path = "/srv/${name}"; url = "/srv/origin"`;

    triggers("git", "unknown-git-ref", {
      settings: `${checkout("misspelled")}; ref = "mian"`,
      detail: 'Did you mean "main"',
    });
    triggers("git", "git-remote-unreadable", {
      settings: 'path = "/srv/mistyped"; url = "http://127.0.0.1:1/shop.git"',
      detail: "unable to access",
    });
    triggers("git", "git-local-changes", {
      earlier: checkout("edited"),
      drift: "echo b >/srv/edited/page",
      settings: checkout("edited"),
      detail: "were edited on the host: page",
    });
    triggers("git", "directory-owner-mismatch", {
      setUp: "git clone -q /srv/origin /srv/cloned",
      settings: `${checkout("cloned")}; owner = "plain"`,
      detail: /belongs to root.*, not to plain/,
    });
  });
});
