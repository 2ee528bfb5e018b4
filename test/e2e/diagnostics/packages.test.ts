/** Triggers the diagnostic codes of packages, repositories and the kinds that configure dpkg. */
import { beforeAll, describe } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { packageBuildFunctions, testRepositoryScript } from "../kinds/apt-test-repository.ts";
import { unpackScript } from "../software/software-fixture.ts";
import { defineDiagnosticCases, step } from "./diagnostic-cases.ts";

/** Returns the scripts that hide programs in /usr/bin and restore them. */
const without = (programs: string) => ({
  setUp: `for name in ${programs}; do mv /usr/bin/$name /usr/bin/$name.hidden; done`,
  cleanUp: `for name in ${programs}; do mv /usr/bin/$name.hidden /usr/bin/$name; done`,
});

describeLab("diagnostic codes of packages", () => {
  const lab = labHosts(1);
  const triggers = defineDiagnosticCases(lab);
  const withoutApt = without("apt-get");

  triggers("alternatives", "unknown-alternatives-group", {
    settings: 'name = "pagre"; path = "/bin/more"',
    detail: 'Did you mean "pager"',
  });
  triggers("alternatives", "unknown-alternative", {
    settings: 'name = "pager"; path = "/bin/cat"',
    detail: "/bin/cat is not a registered alternative for pager",
  });
  triggers("alternatives", "alternatives-link-in-use", {
    settings: 'name = "viewer"; path = "/bin/cat"; link = "/usr/bin/pager"',
    detail: 'is the link of the alternatives group "pager"',
  });
  triggers("alternatives", "path-type-conflict", {
    setUp: "touch /usr/local/bin/taken",
    settings: 'name = "taken"; path = "/bin/cat"; link = "/usr/local/bin/taken"',
    detail: "/usr/local/bin/taken is not a symbolic link",
  });
  triggers("alternatives", "link-change-blocked", {
    settings: 'name = "late"; path = "/bin/cat"; link = "/usr/local/bin/late"',
    phase: "apply",
    beforeApply: "touch /usr/local/bin/late",
    detail: "/usr/local/bin/late is not a symbolic link",
  });
  triggers("alternatives", "file-not-found", {
    settings: 'name = "pager"; path = "/bin/mroe"; link = "/usr/bin/pager"',
    detail: "The program /bin/mroe does not exist",
  });

  const question = 'question = "debconf/priority"';
  triggers("debconf", "missing-argument", {
    settings: question,
    detail: "does not specify an answer",
  });
  triggers("debconf", "invalid-boolean", {
    settings: `${question}; type = "boolean"; value = "yes"`,
    detail: 'must be "true" or "false"',
  });
  triggers("debconf", "debconf-password-required", {
    setUp: "echo shop shop/secret password hush | debconf-set-selections",
    settings: 'question = "shop/secret"; value = "a"',
    detail: "has the type password",
  });
  triggers("debconf", "debconf-password-unexpected", {
    settings: `${question}; password = "some-word"`,
    detail: "does not have the type password",
  });
  triggers("debconf", "unknown-debconf-question", {
    settings: 'question = "debconf/priorty"; value = "low"',
    detail: 'Did you mean "debconf/priority"',
  });
  triggers("debconf", "unknown-debconf-choice", {
    settings: `${question}; value = "critcal"`,
    detail: 'Did you mean "critical"',
  });

  triggers("divert", "diversion-to-same-path", {
    settings: 'path = "/etc/issue"; to = "/etc/issue"',
    detail: "cannot be diverted to itself",
  });
  triggers("divert", "dpkg-not-found", {
    ...without("dpkg-divert"),
    settings: 'path = "/etc/issue"',
    detail: "does not have dpkg",
  });
  triggers("divert", "file-diverted-by-package", {
    setUp: "dpkg-divert --package shop --no-rename --add /opt/page",
    settings: 'path = "/opt/page"',
    detail: "The package shop already diverts /opt/page",
  });

  triggers("package", "missing-argument", {
    settings: 'state = "present"',
    detail: "does not specify a package",
  });
  triggers("package", "version-requires-single-package", {
    settings: 'names = ["jq", "tree"]; version = "1.0"',
    detail: "cannot be combined with names",
  });
  triggers("package", "hold-on-absent-package", {
    settings: 'name = "jq"; state = "absent"; hold = true',
    detail: "cannot be held",
  });
  triggers("package", "version-on-absent-package", {
    settings: 'name = "jq"; state = "absent"; version = "1.0"',
    detail: "cannot have a version",
  });
  triggers("package", "latest-package-pinned", {
    settings: 'name = "jq"; state = "latest"; version = "1.0"',
    detail: "cannot have a version",
  });
  triggers("package", "login-access-removed", {
    settings: 'name = "openssh-server"; state = "absent"',
    detail: "openssh-server (the SSH server)",
  });
  triggers("package", "unknown-package", {
    settings: 'name = "conn3x-dmeo"',
    detail: 'Did you mean "conn3x-demo"',
  });
  triggers("package", "absent-package-required", {
    before: step("library", "package", 'name = "conn3x-lib"; state = "absent"'),
    settings: 'name = "conn3x-demo"',
    detail: "cannot install conn3x-demo without conn3x-lib",
  });
  triggers("package", "package-management-unavailable", {
    ...withoutApt,
    settings: 'name = "tree"',
    detail: "no supported package manager was found",
  });

  triggers("package_upgrade", "missing-security-repository", {
    settings: "security_only = true; update_cache = false",
    detail: "selects no upgrades",
  });
  triggers("package_upgrade", "package-release-locked", {
    setUp: `${withoutApt.setUp}; ln -s true /usr/bin/dnf; ln -s true /usr/bin/rpm
echo 'PLATFORM_ID="platform:al2023"' >>/etc/os-release`,
    settings: "update_cache = false",
    detail: "/etc/dnf/vars/releasever",
    cleanUp: `${withoutApt.cleanUp}; rm /usr/bin/dnf /usr/bin/rpm; sed -i --follow-symlinks /^PLATFORM_ID/d /etc/os-release`,
  });
  // Debian does not package apk. The plan only reads its database.
  triggers("package_upgrade", "unsupported-security-upgrade", {
    setUp: `${withoutApt.setUp}; ln -s false /usr/bin/apk; mkdir -p /lib/apk/db; touch /lib/apk/db/installed`,
    settings: "security_only = true",
    detail: "apk do not identify security updates",
    cleanUp: `${withoutApt.cleanUp}; rm -r /usr/bin/apk /lib/apk`,
  });

  const repository = 'name = "vendor"; url = "https://example.com/packages"';
  triggers("repository", "unverified-repository-key", {
    settings: `${repository}; key_url = "http://example.com/key"`,
    detail: "does not use TLS",
  });
  triggers("repository", "checksum-requires-url", {
    settings: `${repository}; key_checksum = "sha256:${"0".repeat(64)}"`,
    detail: "can only be used together with key_url",
  });
  triggers("repository", "flat-repository-with-components", {
    settings: `${repository}; suites = ["./"]; components = ["main"]`,
    detail: "has no components",
  });
  triggers("repository", "missing-argument", {
    settings: repository,
    detail: "The host uses apt, which requires",
  });
  triggers("repository", "comma-in-repository-url", {
    setUp: `${unpackScript("zypper")}; ${withoutApt.setUp}`,
    settings: 'name = "vendor"; url = "https://example.com/a,b"',
    detail: "treats commas as URL separators",
    cleanUp: `${withoutApt.cleanUp}; rm /usr/bin/zypper`,
  });
  // Debian does not package apk. The plan only detects the program and does not run it.
  triggers("repository", "unsupported-apk-setting", {
    setUp: `${withoutApt.setUp}; ln -s false /usr/bin/apk`,
    settings: `${repository}; trusted = true`,
    detail: "cannot disable signature verification",
    cleanUp: `${withoutApt.cleanUp}; rm /usr/bin/apk`,
  });

  describe("with packages that depend on each other", () => {
    beforeAll(() => lab.hosts[0].must(testRepositoryScript));
    const withHeldLibrary = { setUp: "apt-mark hold x-lib", cleanUp: "apt-mark unhold x-lib" };

    const fromFile = 'host_source = "/srv/x-apt/x-extra_1.0_all.deb"';
    triggers("package", "package-file-conflict", {
      settings: `names = ["x-extra"]; ${fromFile}`,
      detail: "contains a single package",
    });
    triggers("package", "wrong-package-file", {
      settings: `name = "x-new"; ${fromFile}`,
      detail: "contains x-extra 1.0",
    });
    triggers("package", "file-not-found", {
      settings: 'name = "x-lib"; host_source = "/srv/missing.deb"',
      detail: "/srv/missing.deb does not exist",
    });
    triggers("package", "unsafe-path", {
      setUp: "install -o nobody /srv/x-apt/x-extra_1.0_all.deb /tmp/planted.deb",
      settings: 'name = "x-extra"; host_source = "/tmp/planted.deb"',
      detail: "nobody",
    });

    triggers("package", "package-held", {
      ...withHeldLibrary,
      settings: 'name = "x-lib"; version = "2.0"',
      detail: "x-lib has a hold that Conn3x did not set",
    });
    triggers("package", "package-held", {
      when: "the package is held after the plan",
      settings: 'name = "x-lib"; version = "2.0"',
      phase: "apply",
      beforeApply: withHeldLibrary.setUp,
      detail: "x-lib has a hold that Conn3x did not set",
      cleanUp: withHeldLibrary.cleanUp,
    });
    triggers("package", "held-package-change", {
      setUp: "apt-mark hold x-lib x-use1",
      settings: 'name = "x-lib"; state = "absent"; hold = false; allow_removal = ["x-use*"]',
      detail: "would also have to change x-use1",
      cleanUp: "apt-mark unhold x-lib x-use1",
    });
    triggers("package", "unrequested-package-removal", {
      settings: 'name = "x-rival"',
      detail: "would also remove x-use1",
    });
    triggers("package", "package-simulation-failed", {
      setUp: "apt-get -qy remove x-use1",
      settings: 'names = ["x-rival", "x-use1"]',
      detail: "Conflicts: x-use1",
      cleanUp: "apt-get -qy install x-use1",
    });
    triggers("package", "unfinished-package-installation", {
      setUp: "dpkg --unpack /srv/x-apt/x-extra_1.0_all.deb",
      settings: 'name = "tree"',
      detail: "did not finish",
      cleanUp: "dpkg --purge x-extra",
    });

    const latest = 'name = "x-lib"; state = "latest"';
    const heldAfterPlan = {
      phase: "apply",
      beforeApply: withHeldLibrary.setUp,
      cleanUp: withHeldLibrary.cleanUp,
      detail: "x-lib is now held",
    } as const;
    triggers("package", "host-changed-since-plan", { ...heldAfterPlan, settings: latest });
    triggers("package_upgrade", "host-changed-since-plan", { ...heldAfterPlan, settings: "" });

    const source = "/etc/apt/sources.list.d/missing.list";
    const withMissingSource = {
      setUp: `echo 'deb [trusted=yes] copy:/srv/missing ./' >${source}`,
      detail: "/srv/missing",
      cleanUp: `rm ${source}`,
    };
    triggers("package", "package-lists-outdated", { ...withMissingSource, settings: latest });
    triggers("package_upgrade", "package-lists-outdated", { ...withMissingSource, settings: "" });

    triggers("package", "latest-version-unknown", {
      setUp: "apt-get -qy install x-extra; mv /srv/x-apt /srv/gone; touch /etc/apt/sources.list.d/x.list",
      settings: 'name = "x-extra"; state = "latest"',
      detail: "/srv/x-apt",
      cleanUp: "mv /srv/gone /srv/x-apt; dpkg --purge x-extra",
    });

    const release = (origin: string) =>
      `cd /srv/origin; printf 'Origin: ${origin}\\nDate: %s\\nSHA256:\\n %s 0 Packages\\n' "$(date -Ru)" $(sha256sum <Packages | cut -c-64) >Release`;
    const origin = 'name = "origin"; url = "copy:/srv/origin"; suites = ["./"]; trusted = true';
    triggers("repository", "repository-changed", {
      setUp: `mkdir /srv/origin; : >/srv/origin/Packages; ${release("Old")}`,
      earlier: origin,
      drift: `apt-get -q update; ${release("New")}; touch -d '1 minute' Release`,
      settings: origin,
      detail: "from 'Old' to 'New'",
      cleanUp: "rm /etc/apt/sources.list.d/origin.sources",
    });

    const downgrade = "apt-get -qy --allow-downgrades install x-lib=1.0";
    const withWarnedDrift = (settings: string) => ({
      earlier: settings,
      drift: downgrade,
      // The drift block follows the block of the kind, and takes over its closing brace.
      settings: `${settings}; }; drift {; mode = "warn"`,
      detail: "upgrade x-lib 1.0 -> 2.0",
    });
    triggers("package", "package-upgrades-available", withWarnedDrift(latest));
    triggers("package_upgrade", "package-upgrades-available", withWarnedDrift(""));

    /** Returns the scripts that offer version 2.0 of x-use2 with a control field, and withdraw it. */
    const withNewVersion = (field: string) => ({
      setUp: `${packageBuildFunctions}c3x_pk x-use2 2.0 '${field}' 'Essential: yes'; c3x_index; apt-get -q update`,
      cleanUp: `${packageBuildFunctions}rm /srv/x-apt/x-use2_2*; c3x_index; apt-get -q update`,
    });
    const blocked = { ...withNewVersion("Depends: x-missing"), detail: /upgrade x-use2.*x-missing/s };
    triggers("package", "package-upgrade-blocked", {
      ...blocked,
      settings: 'name = "x-use2"; state = "latest"',
    });
    triggers("package_upgrade", "package-upgrade-blocked", { ...blocked, settings: "" });
    triggers("package_upgrade", "unrequested-package-removal", {
      ...withNewVersion("Conflicts: x-use3"),
      settings: "",
      detail: "would also remove x-use3",
    });
    triggers("package_upgrade", "login-access-removed", {
      ...withNewVersion("Conflicts: openssh-server"),
      settings: 'allow_removal = ["*"]',
      detail: "openssh-server (the SSH server)",
    });
    /** This image lacks needrestart. test/e2e/circuits/outdated-services.test.ts uses the real program. */
    const withNeedrestart = (body: string) => ({
      setUp: `echo '${body}' >/usr/sbin/needrestart; chmod +x /usr/sbin/needrestart`,
      phase: "apply" as const,
      cleanUp: "rm /usr/sbin/needrestart; dpkg --purge tree",
    });
    const outdated = { ...withNeedrestart("echo NEEDRESTART-SVC: x.service"), detail: "x.service on" };
    const unchecked = { ...withNeedrestart("exit 1"), detail: "missing or has failed" };
    const reportOnly = 'exclude = ["*"]; report_outdated_services = true';
    triggers("package", "outdated-services", { ...outdated, settings: 'name = "tree"' });
    triggers("package", "outdated-services-unknown", { ...unchecked, settings: 'name = "tree"' });
    triggers("package_upgrade", "outdated-services", { ...outdated, settings: reportOnly });
    triggers("package_upgrade", "outdated-services-unknown", { ...unchecked, settings: reportOnly });
    triggers("package_upgrade", "excluded-package-required", {
      ...withNewVersion("Depends: x-extra"),
      settings: 'exclude = ["x-extra"]',
      detail: "without changing x-extra",
    });
  });
});
