/** @module Lists the standard directories of a host in which every user can create files. */

/** The world-writable directories that root owns, each with a trailing slash. */
export const worldWritableDirectories: readonly string[] = [
  "/tmp/",
  "/var/tmp/",
  "/dev/shm/",
  "/run/lock/",
  "/var/lock/",
];

/** Checks whether a normalised absolute path lies below one of the {@link worldWritableDirectories}. */
export const isInWorldWritableDirectory = (path: string): boolean =>
  worldWritableDirectories.some((one) => path.startsWith(one));
