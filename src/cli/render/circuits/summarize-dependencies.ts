/** @module Folds the dependencies that a step installs into one side effect. */

const maxNamedDependencies = 2;

/** Replaces several side effects of the form `installs NAME VERSION` with their count, and keeps all others. */
export function summarizeDependencies(sideEffects: readonly string[]): readonly string[] {
  const isInstallation = (text: string): boolean => /^installs \S+(?: \S+)?$/.test(text);
  const names = sideEffects.filter(isInstallation).map((text) => text.split(" ")[1]);
  if (names.length <= maxNamedDependencies) return sideEffects;
  return [
    ...sideEffects.filter((text) => !isInstallation(text)),
    `installs ${names.length} dependencies (${names.slice(0, maxNamedDependencies).join(", ")}, …)`,
  ];
}
