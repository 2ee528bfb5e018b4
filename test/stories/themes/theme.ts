/** @module Defines themes, which are small sets of host objects on which generated steps collide. */

/** A kind and the candidate values of each setting. The candidate `undefined` omits the setting. */
export type StepTemplate = readonly [kind: string, candidates: Readonly<Record<string, readonly unknown[]>>];

export interface Theme {
  readonly name: string;
  /** The packages that the host needs. */
  readonly packages?: string;
  /** The names of the blank loop devices that the host needs in `/dev/lab`. */
  readonly disks?: readonly string[];
  /** A script that creates the theme's objects. It runs once, in `/srv/story`. */
  readonly prepare?: string;
  /** A script that restores the state that is not stored in files, after the files have been restored. */
  readonly restore?: string;
  /** A script that prints the state of the theme's subsystems. The first word of each line is its snapshot key. */
  readonly probe?: string;
  readonly templates: readonly StepTemplate[];
  /** Scripts that change the host by hand. They run in `/srv/story` and may fail. */
  readonly manualChanges: readonly string[];
}

/** Returns the candidates of a setting that may be omitted. */
export const optional = (...values: readonly unknown[]): readonly unknown[] => [undefined, ...values];

/** Returns absolute paths in the directory that every theme has. */
export const paths = (...names: readonly string[]): readonly string[] =>
  names.map((name) => `/srv/story/${name}`);
