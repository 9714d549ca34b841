package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// Values get the right line number in every TOML syntax.
func TestLines(t *testing.T) {
	const text = "\ufeff# [none]\r\n" + // line 1
		"a = 1_000\r\n" +
		"b.c = '''\n" +
		"x = 1\n" +
		"'''' # a quote of its own\n" +
		"[t]\n" + // 6
		"\"d.e\" = \"\"\"\n" +
		"y = \\\"\"\" \"\"\"\n" +
		"f = { g = [ 1,\n" +
		"  { h = '#' } ], i = \"]\\\"\" }\n" + // 10
		"[[l]]\n" +
		"[l.m]\n" +
		"n = 2020-01-01\n" +
		"[[l]]\n" +
		"[l . 'm']\n" + // 15
		"n = [\n" +
		"  # ]\n" +
		"  2.5e1, ]"
	want := strings.Fields(`2:a=1000 3:b.c=x=1' 7:t."d.e"=y=""" 9:t.f.g[0]=1 10:t.f.g[1].h=# 10:t.f.i=]"
		13:l[0].m.n=2020-01-0100:00:00+0000date-local 18:l[1].m.n[0]=25`)
	root, err := parseValue("x", text)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	var walk func(v *value)
	walk = func(v *value) {
		switch data := v.data.(type) {
		case *table:
			for _, key := range data.keys {
				walk(data.values[key])
			}
		case []*value:
			for _, element := range data {
				walk(element)
			}
		default:
			plain := strings.NewReplacer(" ", "", "\n", "").Replace(fmt.Sprint(data))
			got = append(got, fmt.Sprintf("%d:%s=%s", v.line, v.path, plain))
		}
	}
	if walk(root); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// Excessive nesting is rejected before it uses much time or memory.
func TestSyntaxErrorQuotesNothing(t *testing.T) {
	for _, text := range []string{"A=secret", "A=1secret", "A=0x1_secret", "secret=1\nsecret=2", `A="\usecret"`} {
		if _, err := parseValue("a.toml", text); err == nil || strings.Contains(err.Error(), "secr") {
			t.Errorf("%q: got the error %v, want one that does not quote the text", text, err)
		}
	}
}

func TestNesting(t *testing.T) {
	const deep = 9000
	for _, text := range []string{
		"a = " + strings.Repeat("[", deep) + strings.Repeat("]", deep),
		"a = " + strings.Repeat("{b=", deep/2) + "1" + strings.Repeat("}", deep/2),
		strings.Repeat("a.", deep) + "a = 1",
		"[" + strings.Repeat("a.", deep) + "a]",
	} {
		if _, err := parseValue("x", text); err == nil || !strings.Contains(err.Error(), "nested too deeply") {
			t.Errorf("%.10s: %.200v", text, err)
		}
	}
}
