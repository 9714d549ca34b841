package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	_ "hotslot" // provides the engine's source code
	"hotslot/internal/engine/enginebuild"
	"hotslot/internal/engine/enginesource"
	"hotslot/internal/scenario"
	"hotslot/reports/page"
	"hotslot/scenarios"
)

const playgroundPage = "playground.html"

// addPlayground adds the playground, and links the scenarios in the docs to it. It bundles the page's script in
// scratch, for which "npm ci" must have installed the editor.
func (s site) addPlayground(scratch string) error {
	p, err := newPlayground()
	if err != nil {
		return err
	}
	const source = "reports/page/src/playground"
	_, err = run("go", "run", "github.com/evanw/esbuild/cmd/esbuild", source+".js", source+".css",
		"--bundle", "--minify", "--outdir="+scratch)
	if err != nil {
		return err
	}
	script, scriptErr := os.ReadFile(filepath.Join(scratch, "playground.js"))
	style, styleErr := os.ReadFile(filepath.Join(scratch, "playground.css"))
	embedded := enginebuild.Embedded{Source: enginesource.Provider.EngineSource()}
	engine, err := embedded.Load(context.Background(), os.Stderr)
	if err := errors.Join(scriptErr, styleErr, err); err != nil {
		return err
	}
	p.Script, p.Style = template.JS(script), template.CSS(style)

	var html strings.Builder
	if err := p.Write(&html, engine); err != nil {
		return err
	}
	s[playgroundPage] = html.String()
	s.linkScenarios()
	return s.shareEngine(playgroundPage)
}

// newPlayground returns the playground without its script and style.
func newPlayground() (*page.Playground, error) {
	p := &page.Playground{
		Links: []page.Link{
			{Text: "Home", URL: "index.html"},
			{Text: "Docs", URL: "docs/index.html"},
			{Text: "Help", URL: "docs/guides/playground.html"},
		},
		First:      scenarios.Default,
		Recordings: map[string]string{},
		Schema:     []byte(scenario.JSONSchema()),
		Help:       map[string]page.SettingHelp{},
	}
	for _, table := range scenario.AllSettings() {
		for _, s := range table {
			url := strings.Replace(s.Reference(), ".md#", ".html#", 1)
			p.Help[s.Path] = page.SettingHelp{Text: s.Text(), URL: url, Only: s.Only, IsCommon: s.Common}
		}
	}
	for _, dir := range scenarios.Directories() {
		if !dir.Common {
			continue
		}
		group := page.ScenarioGroup{Label: dir.Description}
		files, _ := fs.Glob(scenarios.FS, path.Join(dir.Name, "*.*")) // the pattern is valid
		for _, file := range files {
			data, err := scenarios.FS.ReadFile(file)
			if err != nil {
				return nil, err
			}
			if name, ok := strings.CutSuffix(file, scenario.Extension); ok {
				group.Scenarios = append(group.Scenarios, page.NamedScenario{Name: name, Text: string(data)})
			} else {
				p.Recordings[file] = string(data)
			}
		}
		p.Groups = append(p.Groups, group)
	}
	return p, nil
}

// tomlBlock matches a fenced block of TOML, with its contents.
var tomlBlock = regexp.MustCompile("(?ms)^````?toml\n(.*?\n)\n*````?$")

// linkScenarios adds a link to the playground below each complete scenario in the Markdown pages.
func (s site) linkScenarios() {
	for name, text := range s {
		if path.Ext(name) != ".md" {
			continue
		}
		address := strings.Repeat("../", strings.Count(name, "/")) + playgroundPage
		s[name] = tomlBlock.ReplaceAllStringFunc(text, func(block string) string {
			source := tomlBlock.FindStringSubmatch(block)[1]
			if !isComplete(source) {
				return block
			}
			return fmt.Sprintf("%s\n\n[Open in the playground](%s#scenario=%s){.md-button}", block, address,
				compress(source))
		})
	}
}

// isComplete reports whether the playground can run source, and whether source is meant to stand alone. A snippet
// with only a workload also loads, but it has no question to answer.
func isComplete(source string) bool {
	s, err := scenario.Parse("scenario.toml", []byte(source), scenario.Options{FS: scenarios.FS})
	return err == nil && (s.Title != "" || len(s.Objectives) > 0)
}

// compress encodes text as compressText in reports/page/src/encoding.js does.
func compress(text string) string {
	var compressed bytes.Buffer
	zw := gzip.NewWriter(&compressed)
	_, _ = zw.Write([]byte(text)) // Writing to a buffer cannot fail.
	_ = zw.Close()
	return base64.RawURLEncoding.EncodeToString(compressed.Bytes())
}
