/** Tests `python_environment` with pip and with wheels that the test builds. */
import { beforeAll, expect, test } from "vitest";
import { fromPlain, type PlainObject } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { labContractSuite } from "../lab-contract.ts";
import { expectKeptWhenRespelled } from "../removal/removal-fixture.ts";
import { installScript, setUpSoftwareTests } from "./software-fixture.ts";

describeLab("python", () => {
  const {
    lab,
    sh,
    fails,
    settled,
    converge,
    again,
    imported,
    drifted,
    remove,
    planned,
    refusedPath,
    object,
    provider,
    ssh,
  } = setUpSoftwareTests();
  beforeAll(() =>
    sh(String.raw`${installScript("python3-venv zip")}
mkdir /srv/wheels; cd /tmp
wheel() {
  info=$1-$2.dist-info; mkdir $info; echo "print('$2')" >$1.py; touch $info/RECORD
  printf 'Metadata-Version: 2.1\nName: %s\nVersion: %s\n%s\n' $1 $2 "$3" >$info/METADATA
  printf 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n' >$info/WHEEL
  zip -qrm /srv/wheels/$1-$2-py3-none-any.whl $info $1.py
}
wheel shop_lib 1.0; wheel shop_lib 2.0; wheel shop 1.0 'Requires-Dist: shop-lib'; wheel extra 1.0`),
  );

  test("an unattended repair reinstalls a recorded version, but does not rebuild the environment", async () => {
    const { run } = createCircuitFixture(
      lab,
      'step "venv" {\npython_environment {\npath = "/opt/hourly"\nfind_links = ["/srv/wheels"]\npackages = ["extra"]\n}\n}\n',
    );
    await run("apply -auto-approve");
    await sh("rm -r /opt/hourly/lib/*/site-packages/extra*");
    await run("apply -auto-approve -drift-only");
    expect(await sh("/opt/hourly/bin/python -Bm extra")).toBe("1.0");
    await sh("rm /opt/hourly/bin/python*");
    expect(await run("apply -auto-approve -drift-only", 4)).toContain("could install a newer");
  });

  test("installs packages as the owner, reverts drift and removes them", async () => {
    const venv = {
      path: "/opt/venv",
      owner: "plain",
      find_links: ["/srv/wheels"],
      packages: ["shop", "Shop.Lib>=1", "extra==1"],
    };
    const first = await settled("python_environment", venv);
    expect(object(first).versions).toMatchObject({ shop: "1.0", "shop-lib": "2.0", extra: "1.0" });
    await sh("chown root /opt/venv");
    expect((await drifted("python_environment", first)).differing).toEqual([
      "the directory belongs to root (0), not to plain",
    ]);
    expect(await planned("python_environment", venv)).toContain("Unexpected directory owner");
    expect(await fails("python_environment", venv, first)).toContain("Change its owner to plain first");
    await sh("chown plain /opt/venv");
    await sh("su plain -c '/opt/venv/bin/pip -q install --no-index -f /srv/wheels shop-lib==1.0'");
    expect((await drifted("python_environment", first)).differing).toEqual([
      "the version of shop-lib is 1.0 instead of 2.0",
    ]);
    const second = await converge("python_environment", venv, first);
    expect(await sh("/opt/venv/bin/python -Bm shop_lib; find /opt/venv ! -user plain")).toBe("2.0");

    expect(await fails("python_environment", { ...venv, packages: ["shpo"] }, second)).toContain(
      "No matching distribution found for shpo",
    );
    await sh(`cd /srv; mkdir lists; echo shop >lists/deep.txt; echo -rdeep.txt >lists/base.txt
touch pins.txt unused.txt
printf '%s\\r\\n' '-r lists/base.txt # shared' '--constraint=/srv/pins.txt' '# -r unused.txt' >requirements.txt`);
    const fromFile = { ...venv, packages: null, requirements_file: "/srv/requirements.txt" };
    const third = await converge("python_environment", fromFile, second);
    expect(await sh("cd /opt/venv/lib/*/site-packages; echo *.py")).toBe("shop.py shop_lib.py");
    await sh("touch /opt/venv/notes");
    for (const file of ["requirements.txt", "lists/base.txt", "lists/deep.txt", "pins.txt"]) {
      await sh(`echo '# edited' >>/srv/${file}; touch -d '-1 hour' /srv/${file}`);
      expect((await drifted("python_environment", third)).differing, file).toEqual([
        "the requirements file has changed",
      ]);
      await sh(`sed -i '$d' /srv/${file}`);
    }
    await sh("echo extra >/srv/unused.txt");
    expect(await again("python_environment", fromFile, third)).toBe("none");
    await sh("echo shop-lib==1.0 >/srv/pins.txt; touch -d '-1 hour' /srv/pins.txt");
    const fourth = await converge("python_environment", fromFile, third);
    expect(await sh("/opt/venv/bin/python -Bm shop_lib")).toBe("1.0");
    await sh("cd /opt/venv; su plain -c 'mkdir share; touch bin/serve lib/app.py share/data .gitignore'");
    expect(await remove("python_environment", fourth)).toContain("still had other content");
    expect(await sh("cd /opt/venv; echo .[!.]* * */*")).toBe(
      ".gitignore bin lib notes share bin/serve lib/app.py share/data",
    );
  });

  test.for(["packages", "requirements_file"])(
    "installs the code of a new Git tag with the same version from %s",
    { timeout: 300_000 },
    async (setting) => {
      await sh(String.raw`${installScript("git")}
rm -rf /srv/source; git init -q /srv/source; cd /srv/source
printf '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n' >pyproject.toml
printf 'import shutil\ndef build_wheel(to, *_, **__):\n  shutil.copy(name, to)\n  return name\n' >backend.py
wheel=extra-1.0-py3-none-any.whl; echo "name = '$wheel'" >>backend.py; cp /srv/wheels/$wheel .
for tag in v1 v2; do
  echo "print('$tag')" >extra.py; zip -qm $wheel extra.py
  git add .; git -c user.name=x -c user.email=x@localhost commit -qm $tag; git tag $tag
done
git update-server-info; systemctl stop source || :
systemd-run -q -u source -p Type=forking busybox httpd -p 8080 -h /srv/source`);
      const path = `/opt/tagged-${setting}`;
      const settingsFor = async (tag: string): Promise<PlainObject> => {
        const requirement = `extra @ git+http://127.0.0.1:8080/.git@${tag}`;
        await sh(`echo '${requirement}' >/srv/tagged.txt`);
        return { path, [setting]: setting === "packages" ? [requirement] : "/srv/tagged.txt" };
      };
      const stored = await settled("python_environment", await settingsFor("v1"));
      await converge("python_environment", await settingsFor("v2"), stored);
      expect(await sh(`${path}/bin/python -Bm extra`)).toBe("v2");
    },
  );

  test("does not run code as root from files that a user can modify", async () => {
    await sh(`cd /srv; mkdir 'their app'; touch 'their app/list' owned open closed
chown plain 'their app' owned; chmod 666 open
printf '#!/bin/sh\\necho started >&2; exit 1' >python; chmod 755 python`);
    const venv = { path: "/opt/roots", python: "/srv/python" };
    const inputs: PlainObject[] = [
      { requirements_file: "/srv/their app/list" },
      { requirements_file: "/srv/owned" },
      { requirements_file: "/srv/open" },
      { find_links: ["/tmp/"] },
      { packages: ["shop @ file:///srv/their%20app"] },
    ];
    for (const input of inputs)
      expect(await planned("python_environment", { ...venv, ...input })).toContain(
        "is not safe to use as root",
      );
    expect(
      await planned("python_environment", { ...venv, requirements_file: "/srv/owned", owner: "deploy" }),
    ).toContain("is not safe to use as deploy");
    const harmless: PlainObject[] = [
      { requirements_file: "/srv/closed", find_links: ["/srv/wheels/"] },
      { requirements_file: "/srv/owned", owner: "plain" },
      { requirements_file: "/srv/their app/list", owner: "www-data", path: "/srv/their app/venv" },
    ];
    for (const input of harmless)
      expect(await fails("python_environment", { ...venv, ...input })).toContain("started");
  });

  test("refuses code from another user in the environment and in the files that pip reads", async () => {
    const venv = {
      path: "/opt/guarded",
      find_links: ["/srv/wheels"],
      requirements_file: "/srv/app/list.txt",
    };
    const site = "/opt/guarded/lib/python3.11/site-packages";
    await sh("mkdir /srv/app; echo extra >/srv/app/list.txt; install -d -o plain /srv/theirs");
    const stored = await settled("python_environment", venv);
    await sh(`rm -r ${site}/extra*; cp -al /opt/guarded /opt/guarded.saved; cp -a /srv/wheels /srv/wheels.saved
echo 'open("/tmp/ran", "w")' >/srv/theirs/sitecustomize.py`);
    const list = (text: string) => `printf -- '${text}\\n' >/srv/app/list.txt`;
    const attacks: readonly (readonly [prepare: string, refused: string])[] = [
      [
        `chown plain ${site}; su plain -c 'echo "import os; os.system(\\"touch /tmp/ran\\")" >${site}/spy.pth'`,
        site,
      ],
      ["chown plain /srv/wheels/extra-1.0-py3-none-any.whl", "/srv/wheels/extra-1.0-py3-none-any.whl"],
      ["ln -s /srv/theirs/extra.whl /srv/wheels/extra-2.0-py3-none-any.whl", "/srv/theirs"],
      ["install -d -o plain /opt/guarded/share", "/opt/guarded/share"],
      ["install -d -o plain /opt/guarded/etc", "/opt/guarded/etc"],
      [
        `install -d -o plain /opt/guarded/src; ${list("-e git+https://localhost/a#egg=a")}`,
        "/opt/guarded/src",
      ],
      [`echo '<a href="../theirs/extra-2.0-py3-none-any.whl">' >/srv/wheels/links.html`, "/srv/theirs"],
      [
        `echo '<base href="file:///srv/theirs/"><A HREF=extra-2.0.tar.gz#md5=0>' >/srv/app/a.html; ${list("extra\\n-f a.html")}`,
        "/srv/theirs",
      ],
      [`echo /srv/theirs >${site}/editable.pth`, "/srv/theirs"],
      ["sed -i 's|^home.*|home = /srv/theirs/bin|' /opt/guarded/pyvenv.cfg", "/srv/theirs"],
      ["printf '[global]\\nfind_links = /srv/theirs\\n' >/opt/guarded/pip.conf", "/srv/theirs"],
      [`echo '-c ../theirs/pins.txt' >/srv/app/more.txt; ${list("--requirem=more.txt")}`, "/srv/theirs"],
      [list("extra\\f-e ../theirs[all]"), "/srv/theirs"],
      [list('extra @ \\\\\\nfile:///srv/%%74heirs/extra.whl ; os_name == "posix"'), "/srv/theirs"],
    ];
    for (const [prepare, refused] of attacks) {
      await sh(prepare);
      const problem = await refusedPath("python_environment", venv, stored);
      expect.soft(problem, prepare).toContain(`plain can modify ${refused}.`);
      expect.soft(await sh(`find /tmp ${site} -maxdepth 1 -name ran -o -name extra.py`), prepare).toBe("");
      await sh(`rm -rf /opt/guarded /srv/wheels /tmp/ran; ${list("extra")}
cp -al /opt/guarded.saved /opt/guarded; cp -a /srv/wheels.saved /srv/wheels`);
    }

    // `html` shadows a standard library module. Deleting bin/activate forces a rebuild of the environment.
    await sh(`cd /opt/guarded; install -d -o plain html; cp /srv/theirs/sitecustomize.py html/__init__.py
rm bin/activate`);
    await sh(`echo extra >/srv/app/more.txt; ${list("# not /srv/theirs\\n-r more.txt  # nor /srv/theirs")}`);
    await sh(`echo '<a href="../">up</a><a href="extra-1.0-py3-none-any.whl">' >/srv/wheels/index.html`);
    const repaired = await converge("python_environment", venv, stored);
    expect(await sh("find /tmp -maxdepth 1 -name ran")).toBe("");
    expect(await sh("/opt/guarded/bin/python -Bm extra; chown plain /opt/guarded/lib")).toBe("1.0");
    expect(await remove("python_environment", repaired)).toContain("plain can modify /opt/guarded/lib.");
  });

  test("does not resolve a URL to a user's directory next to the requirements file", async () => {
    const links = "http://127.0.0.1:1/wheels";
    await sh(`echo extra >/var/tmp/list.txt
su plain -c 'mkdir -p /var/tmp/${links}; cp /srv/wheels/extra* /var/tmp/${links}'
python3 -m venv --without-pip /opt/linked; cp /usr/share/python-wheels/pip-* /opt/pip.zip
echo /opt/pip.zip >/opt/linked/lib/python3.11/site-packages/pip.pth
printf '[global]\\nretries = 0\\n' >/opt/linked/pip.conf`);
    const venv = { path: "/opt/linked", requirements_file: "/var/tmp/list.txt", find_links: [links] };
    expect(await fails("python_environment", venv)).toContain("No matching distribution found for extra");
  });

  test("a form feed in a requirement does not install a second one", async () => {
    const packages = ["shop_lib==1.0\f/srv/wheels/extra-1.0-py3-none-any.whl"];
    const type = "conn3x_python_environment";
    const venv = { path: "/opt/fed", find_links: ["/srv/wheels"], packages };
    // Like an engine, validate the final values and apply them only if they are valid.
    const config = fromPlain({ ssh: ssh(), ...venv }, schemaType(provider().schema.resources.get(type)!));
    const problems = provider().validateResourceConfig(type, config);
    if (problems.length === 0) await settled("python_environment", venv);
    expect(await sh("find /opt -path '/opt/fed/*' -name extra.py")).toBe("");
    expect(problems).toMatchObject([
      { detail: expect.stringContaining("one line of printable ASCII characters") },
    ]);
  });

  test("the plan lists the installed interpreters and reports an occupied path", async () => {
    expect(await planned("python_environment", { path: "/opt/new", python: "python3.2" })).toContain(
      "python3.2 is not installed. The host has python3.11",
    );
    expect(await planned("python_environment", { path: "/usr" })).toContain(
      "neither a virtual environment nor",
    );
  });

  test("does not rebuild an imported environment when its interpreter is given by another name", async () => {
    await sh(
      "python3 -m venv --without-pip /opt/found; mkdir /opt/found/lib/python3.11/site-packages/mine-1.0.dist-info",
    );
    const stored = await converge(
      "python_environment",
      { path: "/opt/found", python: "python3.11" },
      await imported("python_environment", "/opt/found"),
    );
    expect(object(stored).versions).toEqual({ mine: "1.0" });
  });

  labContractSuite(lab, import.meta.filename);

  test(
    "keeps an environment that another step declares through a symbolic link",
    () =>
      expectKeptWhenRespelled(lab, {
        kind: "python_environment",
        settings: 'path = "/opt/respelled"',
        respelled: 'path = "/srv/opt-link/respelled"',
        fill: "ln -s /opt /srv/opt-link && cd /opt/respelled/lib/*/site-packages && touch local.py",
        hasData: "test -e /opt/respelled/lib/*/site-packages/local.py",
      }),
    120_000,
  );
});
