// The command lines that a report shows.

/** Returns the arguments that produced a result: the scenario file, followed by any flags. */
export const argumentsOf = ({ scenario }) => scenario.arguments ?? [scenario.file];

const shellQuote = (arg) => (/^[\w./:=@%+,-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", "'\\''")}'`);

/** Returns a simulate command line, quoted for a POSIX shell. */
export const commandLine = (args) => ["simulate", ...args].map(shellQuote).join(" ");
