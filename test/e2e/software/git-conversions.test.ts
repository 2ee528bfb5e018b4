/** Tests `git` with files that Git reports as modified in a fresh clone, because they were committed before their attributes. */
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { setUpSoftwareTests, unpackScript } from "./software-fixture.ts";

describeLab("git with converted files", () => {
  const { sh, settled, converge, again, fails, drifted, remove } = setUpSoftwareTests();
  beforeAll(() =>
    sh(String.raw`${unpackScript("git")}
git config --system user.name Test; git config --system user.email test@localhost; git config --system protocol.file.allow always
git init -qb main /srv/origin; cd /srv/origin
for n in 1 2; do
  rm -f .gitattributes; git read-tree --empty
  printf "$n\r\n" | tee 'a b.js' auto.txt >run.c; chmod +x run.c; printf 'same\r\n' >same.js; printf "$n\r\nb\n" >mixed.bat
  printf '$Id: old $ %s\n' $n >id.h; echo $n | iconv -t UTF-16 >wide.ps1; echo $n >version
  git add .
  printf '%s\n' '*.js text eol=lf' '*.txt text=auto' '*.c text' '*.bat eol=crlf' '*.h ident' '*.ps1 working-tree-encoding=UTF-16' >.gitattributes
  git add .gitattributes; git commit -qm $n; git tag v$n
done
git init -qb main /srv/parent; cd /srv/parent; git submodule -q add /srv/origin sub
for n in 1 2; do git update-index --cacheinfo 160000,$(git -C sub rev-parse v$n),sub; git commit -qm $n; git tag v$n; done`),
  );

  /** Makes Git compare the content of all files, which it otherwise skips if their timestamps match the index. */
  const touch = (path: string) => sh(`cd ${path}; touch -d 2001-01-01 *; git status --porcelain 2>/dev/null`);

  test.for([
    ["origin", "refuse", "."],
    ["origin", "discard", "."],
    ["parent", "refuse", "sub"],
  ])("clones, updates and removes %s with local_changes = %s", async ([name, local_changes, directory]) => {
    const path = `/opt/${name}-${local_changes}`;
    const code = { url: `/srv/${name}`, path, ref: "v1", local_changes: local_changes!, submodules: true };
    const first = await settled("git", code);
    expect(await touch(`${path}/${directory}`)).toMatch(/a b.js.*id.h.*mixed.bat.*run.c.*same.js.*wide.ps1/s);
    expect(await again("git", code, first)).toBe("none");
    const second = await converge("git", { ...code, ref: "v2" }, first);
    await sh(
      `git clone -q -b v2 /srv/origin ${path}.clone; diff -r -x .git ${path}.clone ${path}/${directory} >&2`,
    );
    await touch(`${path}/${directory}`);
    expect(await remove("git", second)).toBe("");
    await sh(`[ ! -e ${path} ]`);
  });

  test("protects real edits of such files", async () => {
    const code = { url: "/srv/origin", path: "/opt/edited", ref: "v1" };
    const stored = await settled("git", code);
    await touch(code.path);
    await sh("cd /opt/edited; echo 1 >'a b.js'; : >id.h; chmod -x run.c");
    const snapshot = () => sh("cd /opt/edited; sha256sum *; stat -c %a *");
    const before = await snapshot();
    expect((await drifted("git", stored)).modified).toEqual(["a b.js", "id.h", "run.c"]);
    expect(await fails("git", { ...code, ref: "v2" }, stored)).toMatch(/M a b.js\s+M id.h\s+M run.c\s+These/);
    expect(await fails("git", { ...code, ref: "v2", local_changes: "keep" }, stored)).toContain("a b.js");
    expect(await remove("git", stored)).not.toBe("");
    expect(await snapshot()).toBe(before);
    await converge("git", { ...code, local_changes: "discard" }, stored);
    expect(await sh("od -An -c '/opt/edited/a b.js' | tr -d ' '")).toBe(String.raw`1\r\n`);
  });
});
