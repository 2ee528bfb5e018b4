import type { KindContract } from "../kind-contract.ts";

/**
 * Returns the settings of an environment without pip. Installing pip takes seconds, and the suite creates many
 * environments.
 */
const venv = (root: string) => ({ path: `${root}/venv`, python: "python-without-pip" });

/** Installs a Python whose new environments contain a start-up hook that makes `ensurepip` exit at once. */
const installPythonWithoutPip = `cd /usr/local/bin; cat >python-without-pip <<'END'
python3 "$@" || exit
for environment; do :; done
for packages in "$environment"/lib/*/site-packages; do
  [ ! -d "$packages" ] || echo 'import os, sys; "ensurepip" in sys.orig_argv and os._exit(0)' >"$packages/without-pip.pth"
done
END
chmod +x python-without-pip`;

export const contract: KindContract = {
  type: "conn3x_python_environment",
  labTest: "software/python.test.ts",
  valid: { path: "/a" },
  invalid: [
    [{ path: "a" }, "path"],
    [{ packages: ["--user"] }, "packages"],
    [{ packages: ["shop==1.0\f/tmp/evil.whl"] }, "packages"],
    [{ packages: ["flask=3"] }, "packages"],
    [{ requirements_file: "r.txt" }, "requirements_file"],
    [{ python: "" }, "python"],
    [{ index_url: "https://me:pw@example.com" }, "index_url"],
    [{ find_links: ["wheels"] }, "find_links"],
    [{ owner: "a b" }, "owner"],
    [{ timeout: 0 }, "timeout"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  rewrittenAfterImport:
    "only the installer can determine whether the installed packages satisfy the settings",
  labLife: [
    {
      prepare: () => installPythonWithoutPip,
      settings: venv,
      known: "path",
      edited: (root) => ({ ...venv(root), system_site_packages: true }),
      another: (root) => ({ ...venv(root), path: `${root}/other` }),
      drift: {
        script: (root) => `ln -sf /usr/bin/python3.1 ${root}/venv/bin/python`,
        paths: ["differing[0]"],
      },
      proof: (root) => `${root}/venv/bin/python -V && grep -q 'packages = false' ${root}/venv/pyvenv.cfg`,
      vanish: (root) => `rm -r ${root}/venv`,
    },
  ],
};
