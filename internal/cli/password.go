package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

// redacted replaces text that may be a password.
const redacted = "REDACTED"

// secretName is a regular expression for the name of a parameter that may hold a password.
const secretName = `[\w-]*(?:pass|pwd|auth|token|secret)[\w-]*`

// secretPatterns match an argument that may hold a password. Only the first group is safe to show, because
// a password that is not escaped has no clear end.
var secretPatterns = []*regexp.Regexp{
	// A URL with a user. In redis://NAME@HOST, redis-cli takes NAME for the password.
	regexp.MustCompile(`(?s)^(.*?://).*@`),
	// A URL with something other than a port after a colon, as when the shell has cut off the rest.
	regexp.MustCompile(`^(.*?://)(:|[^/\[\s]*:\d*[^\d/?\s])`),
	// A server's URL with something other than a database number after the address.
	regexp.MustCompile(`(?i)^(.*?(?:redis|valkey)[\w+-]*://)[^/]*([?#]|/\d*\D)`),
	// A query, a connection string, an environment variable or a flag.
	regexp.MustCompile(`(?is)^((?:.*?[?&,;= ])??` + secretName + `=).`),
	// The flag -a of redis-cli, alone or in a quoted command.
	regexp.MustCompile(`(?s)^(-a|.*? (?:-a|--pass) ).`),
}

// addressWithUser is like [secretPatterns], for a URL whose scheme is missing or damaged. It also
// matches keys such as user:ann@example.com.
var addressWithUser = regexp.MustCompile(`(?s)^((?:--[\w-]+=)?)(?:[\w.+/-]*:[^\\].*@|[^=]*@[\w.-]+:\d+)`)

// passwordFlags are the flags by which other programs take a password.
var passwordFlags = []string{"-a", "--pass", "--password", "--auth"}

// keyCommands are the commands whose arguments include names of keys.
var keyCommands = []string{"slot", "trace"}

// hidePasswords returns args with a stand-in for each one that may hold a password. Commands get only
// the stand-ins, so they cannot repeat a password in a message or a file, wherever it was put.
// The result is never nil.
func (m *Main) hidePasswords(args []string) []string {
	m.hidden = map[string]string{}
	shown := append([]string{}, args...)
	for i, arg := range args {
		safe := safePrefix(arg, slices.Contains(keyCommands, args[0]))
		if i > 0 && slices.Contains(passwordFlags, args[i-1]) {
			safe = ""
		}
		if _, err := os.Lstat(arg); err == nil || safe == arg {
			continue
		}
		shown[i] = safe + redacted
		if _, taken := m.hidden[shown[i]]; taken {
			shown[i] += fmt.Sprint("-", i)
		}
		m.hidden[shown[i]] = arg
		if flag, value, ok := strings.Cut(shown[i], "="); ok && strings.HasPrefix(flag, "--") {
			m.hidden[value] = arg[len(flag)+1:] // A command sees only the value.
		}
	}
	return shown
}

// safePrefix returns the part of arg before anything that may be a password.
func safePrefix(arg string, mayBeKey bool) string {
	safe := arg
	for _, pattern := range secretPatterns {
		if match := pattern.FindStringSubmatch(arg); match != nil && len(match[1]) < len(safe) {
			safe = match[1]
		}
	}
	if match := addressWithUser.FindStringSubmatch(arg); match != nil && !mayBeKey && !schemeOnly.MatchString(safe) {
		return match[1]
	}
	return safe
}

// schemeOnly matches the start of a URL, up to the user.
var schemeOnly = regexp.MustCompile(`^[\w+=-]*://$`)

// reveal returns an argument as it was typed. The result must never be printed or saved.
func (m *Main) reveal(arg string) string { return cmp.Or(m.hidden[arg], arg) }

// revealAll applies [Main.reveal] to each argument.
func (m *Main) revealAll(args []string) (typed []string) {
	for _, arg := range args {
		typed = append(typed, m.reveal(arg))
	}
	return typed
}

var (
	// urlCredentials matches the user and password of a URL within a message. A user alone may be a password.
	urlCredentials = regexp.MustCompile(`://\S*@`)
	// secretQuery matches a query from a password onward, up to a space or a closing quote. It includes any
	// address before it, because the question mark may itself be part of a password.
	secretQuery = regexp.MustCompile(`(?i)(?:(://)\S*)?[?&]` + secretName + `=(?:\\.|"\w|[^\s"])+`)
)

// placeholders are the matches of [urlCredentials] in the hints that show how to write a URL.
var placeholders = []string{"://USER@", "://[USER:PASSWORD@"}

// redactURLs returns message without the passwords in its URLs.
func redactURLs(message string) string {
	message = secretQuery.ReplaceAllString(message, "${1}"+redacted)
	return urlCredentials.ReplaceAllStringFunc(message, func(match string) string {
		if slices.Contains(placeholders, match) {
			return match
		}
		return "://" + redacted + "@"
	})
}

// A redactingWriter removes the passwords from URLs, which a message may have quoted from a file.
// Callers must write whole messages.
type redactingWriter struct{ w io.Writer }

// Write implements io.Writer.
func (r redactingWriter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(r.w, redactURLs(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
