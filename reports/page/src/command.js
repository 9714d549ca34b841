// Conversions between command lines and engine requests (see the Go package internal/run/runner).

/** Returns the arguments that produced a result: the scenario file, followed by any flags. */
export const argumentsOf = ({ scenario }) => scenario.arguments ?? [scenario.file];

const shellQuote = (arg) => (/^[\w./:=@%+,-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", "'\\''")}'`);

/** Returns a simulate command line, quoted for a POSIX shell. */
export const commandLine = (args) => ["simulate", ...args].map(shellQuote).join(" ");

/**
 * Converts a result's arguments to the request that what-if runs start from. It drops --strategy
 * and --seeds, because a what-if run always has one strategy and one seed.
 */
export function baseRequest([file, ...flags]) {
  const request = { file, set: [], slo: [], load: 1 };
  for (let i = 0; i < flags.length; i++) {
    const flag = flags[i];
    if (flag === "--allow-external-files") {
      request.allow_external_files = true;
      continue;
    }
    const value = flags[++i];
    if (flag === "--set") request.set.push(value);
    if (flag === "--duration") request.set.push(`duration=${value}`);
    if (flag === "--slo") request.slo.push(value);
    if (flag === "--load") request.load = Number(value);
    if (flag === "--seed") request.seed = value; // A 64-bit seed does not fit in a Number.
  }
  return request;
}
