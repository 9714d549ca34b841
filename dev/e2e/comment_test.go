//go:build e2e

package e2e

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"
)

const token, marker = "example-token", "<!-- hotslot -->\n\n"

// A gitHub stands in for the comments API of pull request 7 of acme/shop.
type gitHub struct {
	url      string
	readOnly bool
	comments []comment // indexed by ID
}

type comment struct {
	ID   int               `json:"id"`
	Body string            `json:"body"`
	User map[string]string `json:"user"`
}

func newGitHub(t *testing.T) *gitHub {
	g := &gitHub{comments: []comment{}}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /repos/acme/shop/issues/7/comments", func(w http.ResponseWriter, r *http.Request) {
		page, _ := strconv.Atoi(r.FormValue("page"))
		size, _ := strconv.Atoi(r.FormValue("per_page"))
		json.NewEncoder(w).Encode(g.comments[min((page-1)*size, len(g.comments)):min(page*size, len(g.comments))])
	})
	mux.HandleFunc("POST /repos/acme/shop/issues/7/comments", g.write)
	mux.HandleFunc("PATCH /repos/acme/shop/issues/comments/{id}", g.write)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	g.url = server.URL
	return g
}

func (g *gitHub) add(userType, body string) {
	g.comments = append(g.comments, comment{len(g.comments), body, map[string]string{"type": userType}})
}

func (g *gitHub) write(w http.ResponseWriter, r *http.Request) {
	var c comment
	err := json.NewDecoder(r.Body).Decode(&c)
	switch {
	case r.Header.Get("Authorization") != "Bearer "+token:
		w.WriteHeader(http.StatusUnauthorized)
	case g.readOnly:
		w.WriteHeader(http.StatusForbidden)
	case err != nil || utf8.RuneCountInString(c.Body) > 65536:
		w.WriteHeader(http.StatusUnprocessableEntity)
	case r.Method == http.MethodPost:
		g.add("Bot", c.Body)
		w.WriteHeader(http.StatusCreated)
	default:
		id, _ := strconv.Atoi(r.PathValue("id"))
		g.comments[id].Body = c.Body
	}
}

// post runs the script, which must succeed whatever the API answers, and returns its output.
func (g *gitHub) post(t *testing.T, summary string) string {
	dir := t.TempDir()
	writeFile(t, dir, "summary.md", summary)
	return g.postFrom(t, dir)
}

// postFrom is like post, for summary.md in dir.
func (g *gitHub) postFrom(t *testing.T, dir string) string {
	return mustShell(t, dir, `"$ROOT/integrations/comment/post" summary.md`, "ROOT="+root(t), "GITHUB_API_URL="+g.url,
		"GITHUB_REPOSITORY=acme/shop", "HOTSLOT_PULL_REQUEST=7", "HOTSLOT_COMMENT_TOKEN="+token)
}

func TestCommentInLongDiscussion(t *testing.T) {
	g := newGitHub(t)
	for range 75 {
		g.add("User", marker+"a copy")
		g.add("Bot", "another tool")
	}
	log := g.post(t, "first") + g.post(t, strings.Repeat("µ", 100_000))
	if len(g.comments) != 151 || !strings.HasSuffix(g.comments[150].Body, "µ\n\nThe rest is in the job summary.") {
		t.Errorf("got %d comments, want 151 of which the last is cut short:\n%s", len(g.comments), log)
	}
}

func TestCommentWithoutPermission(t *testing.T) {
	g := newGitHub(t)
	g.readOnly = true
	if log := g.post(
		t,
		"text",
	); !strings.HasPrefix(log, "::warning") ||
		!strings.Contains(log, "pull-requests: write") {
		t.Errorf("the warning does not name the permission:\n%s", log)
	}
}

// forgeries are scripts that make summary.md as the test under review could, with the comment that must result.
var forgeries = map[string]string{
	`ln -s /proc/self/environ summary.md`: "## Failed: the check did not finish. See the job log\n",
	`true`:                                "## Failed: the check did not finish. See the job log\n",
	`printf '/merge\n\r/approve\n  /close\n' >summary.md`: "\\/merge\n\\/approve\n  \\/close\n",
}

func TestCommentDistrustsSummary(t *testing.T) {
	for script, want := range forgeries {
		g, dir := newGitHub(t), t.TempDir()
		mustShell(t, dir, script)
		if log := g.postFrom(t, dir); len(g.comments) != 1 || g.comments[0].Body != marker+want {
			t.Errorf("%s: got %+v, want %q\n%s", script, g.comments, want, log)
		}
	}
}
