const missing = "Conn3x's provider needs Node.js 26 or newer, and there is no node on the PATH";

/**
 * The first lines of the provider executable. A shell runs them to check for Node.js, and Node.js parses them as a
 * string and a comment. Without this check, an engine would only report a missing handshake line if Node.js is not
 * installed. The message goes to stdout because engines display a handshake line that they cannot parse.
 */
export const shellStart = `#!/bin/sh
":" //; command -v node >/dev/null 2>&1 || { echo "${missing}"; exit 127; }; exec node "$0" "$@"`;
