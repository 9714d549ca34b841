package dumps

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// Secrets generates the kinds of IDs that applications use, and remembers them.
type Secrets struct {
	*rand.Rand
	Planted []string
}

// Alphabets for [Secrets.Text].
const (
	Lower     = "abcdefghijklmnopqrstuvwxyz"
	Upper     = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	Digits    = "0123456789"
	Hex       = Digits + "abcdef"
	Base64URL = Lower + Upper + Digits + "-_"
)

// NewSecrets returns a generator with the given seed.
func NewSecrets(seed int) *Secrets { return &Secrets{Rand: rand.New(rand.NewPCG(uint64(seed), 0))} }

// Text returns the given number of random bytes from the alphabet.
func (s *Secrets) Text(alphabet string, length int) string {
	b := make([]byte, length)
	for i := range b {
		b[i] = alphabet[s.IntN(len(alphabet))]
	}
	return string(b)
}

// Pick returns one of the choices at random.
func (s *Secrets) Pick(choices ...string) string { return choices[s.IntN(len(choices))] }

// Next returns a new secret of a random kind.
func (s *Secrets) Next() string {
	claims := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"sub":"%d","admin":true}`, s.Int()))
	id := s.Pick(
		s.Text(Base64URL, 21+s.IntN(30)),
		s.Text(Lower+Upper+"-_", 32), // base64url that happens to lack digits
		s.Text(Lower+Upper+Digits+"+/", 42)+"==",
		s.Text(Lower+Digits, 32),
		s.Text(Lower, 32),
		s.Text(Upper+"234567", 26),
		s.Text(Hex, 12+s.IntN(53)),
		"1"+s.Text(Digits, 9+s.IntN(10)),
		strings.Join([]string{s.Text(Hex, 8), s.Text(Hex, 4), s.Text(Hex, 4), s.Text(Hex, 4), s.Text(Hex, 12)}, "-"),
		s.Pick("maria.santos", "li_wei", "john+news")+s.Text(Digits, s.IntN(3))+"@"+
			s.Pick("example.com", "mail.example.co.uk"),
		"eyJhbGciOiJIUzI1NiJ9."+claims+"."+s.Text(Base64URL, 43))
	s.Planted = append(s.Planted, id)
	return id
}

// Key returns a key that contains a new secret.
func (s *Secrets) Key() string {
	return fmt.Sprintf(s.Pick("%s", "sess:%s", "sess:{acme}:%s", "cart:{%s}:items", "{tenant-%s}", "token_%s_lock",
		"/users/%s/orders"), s.Next())
}

// CheckAbsent fails the test if text contains a long fragment of any secret, in either case.
func (s *Secrets) CheckAbsent(t *testing.T, text string) {
	t.Helper()
	const fragment = 10
	folded := strings.ToLower(text)
	for _, secret := range s.Planted {
		for i := range len(secret) - fragment + 1 {
			if at := strings.Index(folded, strings.ToLower(secret[i:i+fragment])); at >= 0 {
				t.Fatalf("part of the secret %q is in %q", secret, folded[max(0, at-60):min(at+60, len(folded))])
			}
		}
	}
}

// SourcesWithSecrets returns the output of each command that shows what applications send.
func (s *Secrets) SourcesWithSecrets() []string {
	hot := s.Key()
	big := s.Key()
	tag := s.Next()
	channel := s.Key()
	renamed := s.Text(Hex, 40)
	s.Planted = append(s.Planted, renamed)
	var commands []string
	for i := range 30 {
		for _, words := range [][]string{
			{"GET", hot},
			{"INCR", hot},
			{"SET", s.Key(), s.Next(), "EX", "60"},
			{"HGETALL", big},
			{"MGET", "{" + tag + "}:a", "{" + tag + "}:b"},
			{"HSET", fmt.Sprintf("doc:%s:%d", tag, i), s.Next(), s.Next()},
			{"PUBLISH", channel, s.Next()},
			{"EVAL", s.Next(), "1", hot, s.Next()},
			{"AUTH", s.Next()},
			{renamed, tag},
			{"JSON.GET", big},
		} {

			commands = append(commands, `"`+strings.Join(words, `" "`)+`"`)
		}
	}
	commands = append(commands, `"SET" "`+s.Next()) // malformed
	return []string{
		MonitorOutput("1", commands...),
		"time,command,key,size\n" + fmt.Sprintf("0,GET,%s,\n1,SET,%[1]s,100\n2,SET,%[1]s,%s\n", s.Key(), s.Next()),
		fmt.Sprintf("12\n1797982331\n20000\nHGETALL\n%s\n10.0.0.9:1\n%s\n11\n1797982331\n20000\nSET\n"+
			"%s\n%s\n10.0.0.9:1\n\n", big, s.Next(), hot, s.Next()),
		fmt.Sprintf("hot key found with counter: 160\tkeyname: %q\n", hot),
		fmt.Sprintf("Biggest   hash found '%q' has 80000 fields\nBiggest string found '%s' has 9000000 bytes\n",
			big, s.Key()),
		fmt.Sprintf("tracking-active\n0\nall-commands-all-slots-us\n10\nby-cpu-time-us\n%s\n9\n", hot),
		fmt.Sprintf(`[{"key":%q,"db":0,"qps":400}]`, hot),
		fmt.Sprintf("id=7 addr=10.0.0.9:60780 name=%s flags=N cmd=get user=%s lib-name=ioredis(%s) lib-ver=%s\n",
			s.Next(), s.Next(), s.Next(), s.Next()),
		fmt.Sprintf("NOPERM User %s has no permissions to access the '%s' key\n", s.Next(), s.Key()),
		fmt.Sprintf(`{"status":"error","error":"no series matches %s"}`, s.Key()),
	}
}
