/**
 * @module The provider's log. It consists of JSON lines on stderr in go-hclog format, which OpenTofu merges into its
 * own log.
 */

export type LogLevel = "trace" | "debug" | "info" | "warn" | "error";

/**
 * Writes one log entry.
 *
 * @param fields additional data. Never pass the value of a resource attribute, because it may be sensitive.
 */
export type LogWriter = (
  level: LogLevel,
  message: string,
  fields?: Readonly<Record<string, string | number>>,
) => void;

const levels: readonly LogLevel[] = ["trace", "debug", "info", "warn", "error"];

/**
 * Creates a logger that omits entries below the level set in `TF_LOG_PROVIDER` or `TF_LOG`, which OpenTofu would
 * discard anyway. If neither variable is set, only warnings and errors are written.
 */
export function createLog(environment: NodeJS.ProcessEnv, write: (line: string) => void): LogWriter {
  const minLevel = levels.indexOf(readLogLevel(environment));
  return (level, message, fields = {}) => {
    if (levels.indexOf(level) < minLevel) return;
    const line = {
      "@level": level,
      "@message": message,
      "@module": "conn3x",
      // The timestamp needs exactly six fractional digits. Otherwise the engine treats the line as plain text.
      "@timestamp": new Date().toISOString().replace("Z", "000Z"),
      ...fields,
    };
    write(`${JSON.stringify(line)}\n`);
  };
}

function readLogLevel(environment: NodeJS.ProcessEnv): LogLevel {
  const text = (environment.TF_LOG_PROVIDER || environment.TF_LOG || "").toLowerCase();
  // `TF_LOG=json` selects the trace level with JSON output.
  if (text === "json") return "trace";
  return levels.find((level) => level === text) ?? "warn";
}
