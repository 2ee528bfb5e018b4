/** @module The programs that take an open file description lock on Linux on behalf of `record-lock.ts`. */

/** The exit status with which a helper reports that another process holds a lock. */
export const busyStatus = 75;

// In both scripts, 37 is F_OFD_SETLK. The argument is a `struct flock` whose first field is F_WRLCK (1). All other
// fields are zero, which selects the whole file on every architecture. 11 and 13 are EAGAIN and EACCES.
const perlScript = `open(F, "+<&=3") or exit 1; $lock = pack("s x62", 1);
exit(fcntl(F, 37, $lock) ? 0 : $! == 11 || $! == 13 ? ${busyStatus} : 1)`;
const pythonScript = `import fcntl, struct, sys
try: fcntl.fcntl(3, 37, struct.pack("h62x", 1))
except OSError as error: sys.exit(${busyStatus} if error.errno in (11, 13) else 1)`;

/** A program and its arguments. The program locks its file descriptor 3. */
export type LockHelper = readonly [program: string, ...args: string[]];

/** The helpers in order of preference. Their paths are fixed, so that a checkout cannot supply one through the PATH. */
export const lockHelpers: readonly LockHelper[] = [
  ["/usr/bin/perl", "-e", perlScript],
  ["/usr/bin/python3", "-I", "-S", "-c", pythonScript],
];
