package cli

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/bmatcuk/doublestar/v4"
	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"hotslot/internal/testutil/golden"
	"hotslot/internal/testutil/tier"
	"hotslot/reports/plots"
)

// guides returns the contents of README.md, CONTRIBUTING.md, the site's front page and docs, keyed by path.
func guides(t *testing.T) map[string]string {
	t.Helper()
	paths, _ := doublestar.FilepathGlob("../../docs/**/*.md") // The pattern is valid.
	texts := map[string]string{}
	for _, path := range append(paths, "../../README.md", "../../CONTRIBUTING.md", "../../dev/site/index.md") {
		if filepath.Base(path) == "cli.md" {
			continue // It quotes the help, which TestCommandReference checks.
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		texts[filepath.ToSlash(path)] = string(text)
	}
	return texts
}

// TestCommandsInGuides parses every command line in the documentation.
func TestCommandsInGuides(t *testing.T) {
	commands := regexp.MustCompile("(?:^    |`|\\| |/)simulate ([^`#|>\n]+)")
	found := map[string]bool{}
	for path, text := range guides(t) {
		for line := range strings.Lines(text) {
			for _, command := range commands.FindAllStringSubmatch(line, -1) {
				if found[command[1]] {
					continue
				}
				found[command[1]] = true
				if err := parseCommandLine(shellWords(strings.TrimSpace(command[1]))); err != nil {
					t.Errorf("%s: simulate %s: %v", path, command[1], err)
				}
			}
		}
	}
	if len(found) < 10 {
		t.Errorf("%d commands found", len(found))
	}
}

// pageStep matches a file name in bold, a TOML snippet, or a block of output with the command before it.
var pageStep = regexp.MustCompile(`(?m)\*\*(\S+\.toml)\*\*|` + "(?s:```toml\n(.*?)^```)|" +
	"(?:    (?:go run ./cmd/)?simulate (.*)\n\n)?(?s:```text\n(.*?)^```)")

// TestQuotedOutput follows each page as a reader would. It adds each TOML snippet to the file that was last named in
// bold, and runs each command that is followed by its output. Run it in the slow tier with -rewrite to update that
// output and the README's charts. Output with a line "..." is an excerpt, and has to be updated by hand.
func TestQuotedOutput(t *testing.T) {
	quick := []string{"first-failover.md", "hot-slot.md"} // The other pages simulate millions of operations.
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	m, cache := newMain(), t.TempDir() // Many strategies are run several times.
	m.Env = func(name string) string { return map[string]string{cacheEnv: cache}[name] }
	pages := guides(t)
	for _, path := range slices.Sorted(maps.Keys(pages)) {
		if !strings.Contains(pages[path], "```text\n") {
			continue
		}
		name := strings.TrimPrefix(path, "../../")
		t.Run(filepath.Base(name), func(t *testing.T) {
			if !slices.Contains(quick, filepath.Base(name)) {
				tier.Slow(t)
			}
			t.Chdir(t.TempDir())
			for dir, source := range map[string]string{
				"scenarios": "scenarios",
				"dumps":     "internal/live/importer/testdata/real/leaderboard",
			} {
				if err := os.CopyFS(dir, os.DirFS(filepath.Join(root, source))); err != nil {
					t.Fatal(err)
				}
			}
			golden.File(t, filepath.Join(root, name), followPage(t, m, pages[path]))
			if name == "README.md" {
				checkChartsInReadme(t, root)
			}
		})
	}
}

// TestQuotedOutput sees only blocks marked as text, so output must not be written in any other way.
func TestOutputIsMarkedAsText(t *testing.T) {
	block := regexp.MustCompile("(?ms)^````.*?^````$|^```.*?^```$")
	reportLine := regexp.MustCompile(`(?m)^ *([A-Z]{3,}  +\S|[✓✗]  ).*`)
	for path, page := range guides(t) {
		if strings.Contains(path, "/docs/examples/") {
			continue // The whole page is output, which package review checks.
		}
		rest := block.ReplaceAllStringFunc(page, func(match string) string {
			switch fence, _, _ := strings.Cut(match, "\n"); fence {
			case "```text":
				return ""
			case "```", "```console":
				t.Errorf("%s: mark this block as text if it is output, or else say what it is:\n%s", path, match)
			}
			return match
		})
		if line := reportLine.FindString(rest); line != "" {
			t.Errorf("%s: this output is not in a block marked as text: %s", path, line)
		}
	}
}

// followPage takes the steps of a page in the working directory, and returns the page with the actual outputs.
// If the page compares a branch with main, its first snippet is what main has.
func followPage(t *testing.T, m *Main, page string) string {
	needsBase := strings.Contains(page, "--base main")
	file, contents := "unnamed.toml", ""
	return pageStep.ReplaceAllStringFunc(page, func(match string) string {
		parts := pageStep.FindStringSubmatch(match)
		name, snippet, command, quoted := parts[1], parts[2], parts[3], parts[4]
		switch {
		case name != "":
			file, contents = name, ""
		case snippet != "":
			contents += snippet
			write(t, ".", file, contents)
			if needsBase && file != "unnamed.toml" {
				git(t, "init", "-b", "main")
				git(t, "add", file)
				git(t, "commit", "-m", "base")
				needsBase = false
			}
		case command == "":
			t.Errorf("no command precedes the output:\n%s", quoted)
		default:
			got := m.call(t.Context(), shellWords(command)...)
			if got.out == "" {
				t.Fatalf("simulate %s: %s", command, got.err)
			}
			if isExcerptOf(quoted, got.out) {
				return match
			}
			if slices.Contains(strings.Split(quoted, "\n"), "...") {
				t.Errorf("simulate %s: this excerpt is out of date:\n%s\nThe output is:\n%s", command, quoted, got.out)
				return match
			}
			return strings.TrimSuffix(match, quoted+"```") + got.out + "```"
		}
		return match
	})
}

// isExcerptOf reports whether quoted equals output, if each line "..." stands for one or more lines.
func isExcerptOf(quoted, output string) bool {
	var pattern strings.Builder
	for line := range strings.Lines(quoted) {
		if line == "...\n" {
			pattern.WriteString(`(.*\n)+`)
		} else {
			pattern.WriteString(regexp.QuoteMeta(line))
		}
	}
	return regexp.MustCompile("^" + pattern.String() + "$").MatchString(output)
}

// checkChartsInReadme checks that the README in root shows the charts of the result that its first command has saved.
// It uses SVG because PNG files differ slightly between architectures. The site's front page also has them for phones.
func checkChartsInReadme(t *testing.T, root string) {
	r, err := readResult("out")
	if err != nil {
		t.Fatal(err)
	}
	charts := plots.ForResult(r)
	for _, name := range []string{"throughput", "p99"} {
		svg, err := charts[slices.IndexFunc(charts, func(c *plots.Chart) bool { return c.Name == name })].SVG()
		if err != nil {
			t.Fatal(err)
		}
		path := "docs/images/hot-counter-" + name + ".svg"
		golden.File(t, filepath.Join(root, path), string(svg))
		contains(t, "README.md", fileContent(t, filepath.Join(root, "README.md")), "]("+path+")")
	}
	for _, chart := range plots.ForPhone(r) {
		svg, err := chart.SVG()
		if err != nil {
			t.Fatal(err)
		}
		golden.File(t, filepath.Join(root, "docs/images/hot-counter-"+chart.Name+"-phone.svg"), string(svg))
	}
}

// TestCommandReference checks that docs/reference/cli.md matches the help.
// Run it with -rewrite to regenerate the page.
func TestCommandReference(t *testing.T) {
	var page strings.Builder
	page.WriteString(
		"# Command reference\n\nThis page is generated from the output of `simulate help`. To update it, run\n" +
			"`go test ./internal/cli -run TestCommandReference -rewrite`.\n\n")
	anchor := func(file string) string { return "#" + strings.ReplaceAll(strings.TrimSuffix(file, ".md"), "_", "-") }
	for _, cmd := range allCommands(newMain().rootCommand()) {
		if cmd.HasParent() && cmd.Parent().Name() == "completion" {
			continue // cobra's instructions for each shell
		}
		cmd.Long = "```text\n" + strings.TrimSpace(cmd.Long) + "\n```" // keep the layout
		if err := doc.GenMarkdownCustom(cmd, &page, anchor); err != nil {
			t.Fatal(err)
		}
	}
	// Keep only the first list of links, which is the table of contents.
	boilerplate := regexp.MustCompile(`### Synopsis\n\n| +-h, --help .*\n|### SEE ALSO\n\n(\* .*\n)+\n`)
	text := boilerplate.ReplaceAllString(strings.Replace(page.String(), "### SEE ALSO", "### Commands", 1), "")
	text = strings.ReplaceAll(text, "### Options\n\n```\n```\n\n", "")
	golden.File(t, "../../docs/reference/cli.md", strings.TrimSpace(text)+"\n")
}

// allCommands returns cmd and its visible descendants.
func allCommands(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			all = append(all, allCommands(sub)...)
		}
	}
	return all
}

// parseCommandLine checks a command line without running it. It accepts the bare
// name of a command.
func parseCommandLine(args []string) error {
	cmd, rest, err := newMain().rootCommand().Find(args)
	if err != nil || len(rest) == 0 {
		return err
	}
	cmd.InitDefaultHelpFlag()
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}
	args = cmd.Flags().Args()
	switch {
	case cmd.Flags().Changed("help"):
		return nil
	case cmd.HasSubCommands() && len(args) > 0:
		return unknownCommand(cmd, args[0])
	}
	return errors.Join(cmd.ValidateArgs(args), cmd.ValidateRequiredFlags())
}

// The site's navigation is generated from the sections of the index.
func TestIndexLinksEveryPageOnce(t *testing.T) {
	pages := guides(t)
	_, sections, _ := strings.Cut(pages["../../docs/README.md"], "\n## ")
	for _, path := range append(slices.Collect(maps.Keys(pages)), "../../docs/reference/cli.md") {
		name, inDocs := strings.CutPrefix(path, "../../docs/")
		if n := strings.Count(sections, "]("+name); inDocs && name != "README.md" && n != 1 {
			t.Errorf("docs/README.md links to %s %d times, want once", name, n)
		}
	}
}

// 5% a month is 80% a year, so a page that shows a rate of growth must give its unit.
func TestGrowthHasAUnit(t *testing.T) {
	rate, withUnit := regexp.MustCompile(
		`--growth \d|% growth|grow \d`,
	), regexp.MustCompile(
		`%( growth)?\s(a|per)\smonth`,
	)
	for path, page := range guides(t) {
		if rate.MatchString(page) && !withUnit.MatchString(page) {
			t.Errorf("%s does not say that growth is per month", path)
		}
	}
}

// The README and the help give the same advice on which command to use.
func TestCommandChoicesInReadme(t *testing.T) {
	readme := guides(t)["../../README.md"]
	for _, row := range commandChoices {
		contains(t, "README.md", readme, "| "+row[1]+" | `"+strings.TrimSpace(row[0])+"` |")
	}
}

func TestReadmeQuotesTheTrustPage(t *testing.T) {
	pages := guides(t)
	_, body, _ := strings.Cut(pages["../../docs/design/trust.md"], "\n")
	opening, _, _ := strings.Cut(body, "\n## ")
	contains(t, "README.md", pages["../../README.md"], strings.ReplaceAll(opening, "](../", "](docs/"))
}

func TestEverySecurityPromiseHasATest(t *testing.T) {
	t.Parallel()
	var tests strings.Builder
	paths, _ := doublestar.FilepathGlob("../../{internal,reports,dev/e2e}/**/*_test.go") // The pattern is valid.
	for _, path := range paths {
		source, _ := os.ReadFile(path) // An error makes a test seem to be missing.
		tests.Write(source)
	}
	policy, err := os.ReadFile("../../SECURITY.md")
	promises := regexp.MustCompile(`(?m)^\| (.*\.) \|(.*)\|`).FindAllStringSubmatch(string(policy), -1)
	if len(promises) == 0 {
		t.Fatalf("found no promises (error %v)", err)
	}
	for _, promise := range promises {
		for name := range strings.SplitSeq(promise[2], ",") {
			if name = strings.Trim(name, " `"); !strings.Contains(tests.String(), "func "+name+"(t ") {
				t.Errorf("there is no test %q for: %s", name, promise[1])
			}
		}
	}
}
