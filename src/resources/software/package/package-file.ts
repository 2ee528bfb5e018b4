/** @module Reads and checks the local package file that `host_source` names. */
import {
  definiteValue,
  errorAt,
  type Planned,
  type Problems,
  requirePrivate,
  type Script,
  script,
} from "../../framework/index.ts";
import { isRemoval } from "./package-names.ts";
import { matchesVersion, type PackageSettings } from "./schema.ts";
import { type PackageFile, stripArchitecture } from "./shared/package-manager.ts";

/** Returns the path of the file that a step installs, if it has one and the path is known. */
export const getSourcePath = (settings: Planned<PackageSettings>): string | undefined =>
  isRemoval(settings) ? undefined : definiteValue(settings.host_source);

/**
 * Returns a script that prints one line with the path, name and version of a package file. It needs `$c3x_manager`.
 * The core does not check paths in a refresh, so the script itself ignores a file that another user may have planted.
 */
export const queryPackageFile = (
  path: string,
): Script => script`if [ -f ${path} ] && ${requirePrivate("object", [path])} 2>/dev/null; then
  # shellcheck disable=SC2016 # dpkg-deb expands the fields.
  printf '\nfile\t%s\t%s\n' ${path} "$(case $c3x_manager in
    (apt) dpkg-deb -W --showformat '\${Package}\t\${Version}' ${path} ;;
    (dnf | yum | zypper) rpm -qp --nomanifest --qf '%{NAME}\t%{EPOCHNUM}:%{VERSION}-%{RELEASE}' ${path} ;;
  esac 2>/dev/null)"
fi`;

/** Finds the line of {@link queryPackageFile} for a path. Returns undefined if the file is missing or unsafe. */
export function parsePackageFile(output: string, path: string): PackageFile | undefined {
  const line = output.split("\n").find((one) => one.startsWith(`file\t${path}\t`));
  if (line === undefined) return undefined;
  const [, , name = "", version = ""] = line.split("\t");
  return { name, version: version.replace(/^0:/, "") };
}

/** Returns the reason why a step cannot install its package from its file, if there is one. */
export function checkPackageFile(planned: Planned<PackageSettings>, file: PackageFile | undefined): Problems {
  const [path, name, version] = [
    getSourcePath(planned),
    definiteValue(planned.name),
    definiteValue(planned.version),
  ];
  if (path === undefined || name === undefined) return [];
  if (file === undefined)
    return [
      errorAt(
        "host_source",
        "file-not-found",
        "File not found",
        `The package file ${path} does not exist on the host, or is not safe to read. Upload or download it in an earlier step.`,
      ),
    ];
  if (file.name === stripArchitecture(name) && matchesVersion(version ?? "*", file.version)) return [];
  const problem =
    file.name === ""
      ? "is not a package that the host's package manager can read"
      : `contains ${file.name} ${file.version}`;
  const wanted = version === undefined ? name : `${name} ${version}`;
  return [
    errorAt(
      "host_source",
      "wrong-package-file",
      "Wrong package file",
      `The file ${path} ${problem}. Set host_source to a file that contains ${wanted}.`,
    ),
  ];
}
