export function writeModuleRelease(
  directory: string,
  version: string,
  files: ReadonlyMap<string, string>,
): string;
