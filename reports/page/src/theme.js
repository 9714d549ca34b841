// The page follows the system's color scheme unless <html data-theme> is "light", "dark" or "print".

export const systemDarkMode = matchMedia("(prefers-color-scheme: dark)");

/** Reports whether the page is currently using the dark theme. */
export function isDark() {
  const { theme } = document.documentElement.dataset;
  return theme ? theme === "dark" : systemDarkMode.matches;
}

/** Reports whether the user has asked the system to minimize animation. */
export const prefersReducedMotion = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** Returns the current value of the CSS color variable --name, for drawing on a canvas. */
export const themeColor = (name) =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
